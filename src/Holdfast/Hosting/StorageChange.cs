using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Options;
using Holdfast.Records;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using static System.FormattableString;

namespace Holdfast.Hosting;

/// <summary>Refuses a start on a new storage while the sessions are still in the one that this instance has used before.</summary>
/// <param name="store">The engine's open store.</param>
internal sealed class StorageChange(HoldfastOptions options, IEngine engine, IEntryStore store, TimeProvider time)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);

    /// <summary>An ordinary start asks the storage nothing here. It does so only if it finds a trace of another storage.</summary>
    /// <exception cref="IOException">The start would log everybody out. The message has the remedy.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var file = StateFile.Find($"holdfast-storage-{options.Service.ListenPort}");
        var (before, now) = (file?.Read(), engine.Capabilities.IsShared ? engine.Describe() : null);
        if (options.Move.From is null)
        {
            await RefuseLeftFolderAsync(cancellationToken);
            if (before is not null && before != now && await ReadUseAsync(cancellationToken) == Use.Never)
            {
                throw new IOException(
                    $"the sessions are in {before}, but the settings now name an empty storage: {engine.Describe()}. That would log "
                        + "everybody out. Correct the settings, or move the sessions: run an instance on the former storage, and name its "
                        + $"Redis port in --from or move.from. To start without the sessions, delete {file!.Path}."
                );
            }
        }

        if (before != now)
        {
            // A full disk must not stop the start. The next start tries again.
            _ = file?.TryWrite(now ?? "");
        }
    }

    private static async Task<long> CountKeysAsync(IEntryStore counted, CancellationToken cancellationToken)
    {
        var (found, databases) = await counted.Capabilities.FindDatabasesAsync(cancellationToken);
        found.ThrowIfFailed();
        long keys = 0;
        foreach (var database in databases)
        {
            var count = await counted.Capabilities.Listing!.CountAsync(database, cancellationToken);
            keys += count.Result.IsOkOrThrow() ? count.Keys : 0;
        }

        return keys;
    }

    private async Task RefuseLeftFolderAsync(CancellationToken cancellationToken)
    {
        // The second folder is that of the Debian package. An operator may have removed its setting together with the change.
        string?[] folders = [options.Storage.Embedded.Path, StateFile.Folder is { } state ? Path.Combine(state, "data") : null];
        var folder = Array.Find(folders, path => path is not null && File.Exists(Path.Combine(path, FormatFile.Name)));
        if (folder is null || engine.Capabilities.DataFolder is not null)
        {
            return;
        }

        // Most such folders are leftovers of a move. They stay closed if the storage answers at once.
        var use = await ReadUseOnceAsync(cancellationToken);
        var keys = use == Use.HasSessions ? 0 : await CountKeysInAsync(folder, cancellationToken);
        use = keys > 0 && use == Use.Unknown ? await ReadUseAsync(cancellationToken) : use;
        if (keys == 0 || use == Use.HasSessions)
        {
            return;
        }

        var fullPath = Path.GetFullPath(folder);
        throw new IOException(
            Invariant($"{fullPath} has {keys:N0} live {(keys == 1 ? "key" : "keys")}, but the settings name {engine.Name}, ")
                + (
                    use == Use.Unknown
                        ? "which does not answer. If it has no sessions, a start"
                        : "which has no sessions. A start"
                )
                + " would log everybody out. Move the sessions: serve that folder with 'holdfast serve --data FOLDER --redis PORT', "
                + "start this instance with '--from redis://127.0.0.1:PORT', and run 'holdfast move finish'. "
                + "To start without these sessions, rename or delete the folder. Behind a proxy, then also run 'holdfast accept-storage'."
        );
    }

    /// <summary>Returns 0 for a folder that this instance could not serve either, because another one has it or because it is damaged.</summary>
    private async Task<long> CountKeysInAsync(string folder, CancellationToken cancellationToken)
    {
        try
        {
            await using var former = EmbeddedSessionStore.Open(
                new() { Path = folder, History = options.History },
                time,
                NullLogger<EmbeddedSessionStore>.Instance
            );
            return await CountKeysAsync(former, cancellationToken);
        }
        catch (Exception failure) when (failure is StoreOpenException or StoreFailedException or DllNotFoundException)
        {
            return 0;
        }
    }

    /// <summary>The store has just begun to connect, so this asks again for a while.</summary>
    private async Task<Use> ReadUseAsync(CancellationToken cancellationToken)
    {
        var (use, began) = (await ReadUseOnceAsync(cancellationToken), time.GetTimestamp());
        while (use == Use.Unknown && time.GetElapsedTime(began) < s_timeout)
        {
            await Task.Delay(s_pause, time, cancellationToken);
            use = await ReadUseOnceAsync(cancellationToken);
        }

        return use;
    }

    private async Task<Use> ReadUseOnceAsync(CancellationToken cancellationToken)
    {
        RecordStore records = new(store);
        try
        {
            var canCount = store.Capabilities.Listing is not null;
            var hasServed = await ExistsAsync(RecordFamilies.Instances) || await ExistsAsync(RecordFamilies.StorageId);
            if (
                await ExistsAsync(RecordFamilies.Move)
                || (canCount ? await CountKeysAsync(store, cancellationToken) > 0 : hasServed)
            )
            {
                return Use.HasSessions;
            }

            return hasServed || !canCount ? Use.Possible : Use.Never;
        }
        catch (StoreFailedException)
        {
            return Use.Unknown;
        }

        async Task<bool> ExistsAsync(RecordFamily family) =>
            (await records.ReadAsync(family.Key, cancellationToken)).Bytes is not null;
    }

    /// <summary>What the configured storage shows of its past.</summary>
    private enum Use
    {
        /// <summary>It does not answer.</summary>
        Unknown,

        /// <summary>It has no key, and no trace of an instance.</summary>
        Never,

        /// <summary>It shows no session, but an instance may have served from it.</summary>
        Possible,

        /// <summary>It has keys, or a move has filled it. For a storage that cannot count, the trace of an instance must do.</summary>
        HasSessions,
    }
}
