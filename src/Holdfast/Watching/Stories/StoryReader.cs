using System.Text;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Watching.Sampling;

namespace Holdfast.Watching.Stories;

/// <summary>Collects the facts about a key or a cookie. Its reads renew nothing, and count as no use.</summary>
internal sealed class StoryReader(IEntryStore store, UserWatch users)
{
    /// <summary>With a thousand databases, a whole search can outlast the command that waits for it.</summary>
    private const long SearchMs = 10_000;

    /// <param name="prefix">The application's own prefix, if no setting has it.</param>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task<SessionStory> ReadAsync(string text, string? prefix, int? database, CancellationToken cancellationToken)
    {
        var (beganMs, skipped) = (store.NowMs, 0);
        await users.Flushes.RefreshAsync(cancellationToken);
        var inUse = users.Sample.Sessions.ToLookup(session => session.Shape.Database);
        var (found, occupied) = await store.Capabilities.FindDatabasesAsync(cancellationToken);
        if (found.Status != StoreStatus.Ok)
        {
            throw StoreFailedException.Of(found);
        }

        List<SessionKey> named = [];
        List<KeyFacts> facts = [];
        foreach (
            var some in Enumerable.Range(0, users.Options.Redis.DatabaseCount).OrderByDescending(IsLikely).Chunk(Databases.Count)
        )
        {
            if (!IsLikely(some[0]) && store.NowMs - beganMs > SearchMs)
            {
                skipped += some.Length;
                continue;
            }

            var keys = (
                from number in some
                from name in Cookies.KeysOf(text, [.. users.PrefixesIn(number).Append(prefix).OfType<string>()])
                select Databases.KeyOf(number, Encoding.UTF8.GetBytes(name))
            ).ToList();
            named.AddRange(keys);
            facts.AddRange(await ReadAsync(keys, cancellationToken));
        }

        // The sample knows the keys of an application with a prefix of its own.
        if (!facts.Exists(key => key.LiveUntilMs is not null || key.End is not null || key.LastHitMs is not null))
        {
            facts.AddRange(
                await ReadAsync(
                    named.Select(key => users.Sample.WithIdOf(key)).OfType<WatchedSession>().Select(twin => twin.Key),
                    cancellationToken
                )
            );
        }

        if (database is null && inUse.Sum(sessions => sessions.Count()) >= SessionSample.Several)
        {
            facts = facts.ConvertAll(key =>
                key with
                {
                    IsFlushOfCache = !inUse.Contains(key.Database) && key.Flush?.By != Origins.Operator,
                }
            );
        }

        var story = new StoryTeller(store.NowMs, users.History.RetentionMs, store.Traits.KeepsExpired, users.Read().Loss).Tell(
            facts,
            database,
            Cookies.FindEncrypter(text)
        );
        var gap =
            $"The time was too short to search {skipped} databases that seem unused. To search one, name it with --database.";
        return skipped == 0 ? story : story with { Notes = [.. story.Notes, gap] };

        bool IsLikely(int number) => number == database || inUse.Contains(number) || occupied.Contains(number);
    }

    private async Task<List<KeyFacts>> ReadAsync(IEnumerable<SessionKey> keys, CancellationToken cancellationToken)
    {
        const int KeysAtOnce = 64;
        List<KeyFacts> facts = [];
        foreach (var some in keys.Distinct().Where(key => store.Supports(key, Need.Key)).Chunk(KeysAtOnce))
        {
            facts.AddRange(await Task.WhenAll(some.Select(key => ReadAsync(key, cancellationToken))));
        }

        return facts;
    }

    private async Task<KeyFacts> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        var read = await ReadEntryAsync(key, cancellationToken);
        var (database, watched) = (Databases.DatabaseOf(key.Utf8.Span)!.Value, users.Sample.Find(key));
        KeyFacts facts = new(database)
        {
            LiveUntilMs = read.Entry?.EndsAtMs,
            TtlSeconds = read.Entry?.TtlSeconds ?? 0,
            Delete = await ReadRecordAsync(RecordKind.Deleted),
            Expiry = read.Expired is { } expired ? KeyRecord.Of(expired) : await ReadRecordAsync(RecordKind.Expired),
            Trouble = await ReadRecordAsync(RecordKind.Failed),
            Flush = users.Flushes.LastOf(database),
            Loss = watched?.Loss,
            LastHitMs = watched?.LastHitMs,
        };

        // A lock can outlast its session.
        return facts is { LiveUntilMs: null, End: null }
            ? facts
            : facts with
            {
                LockedUntilMs = await FindLockAsync(key, database, cancellationToken),
            };

        async Task<KeyRecord?> ReadRecordAsync(RecordKind kind) =>
            (await users.History.ReadAsync([key], kind, cancellationToken))[0];
    }

    /// <summary>Looks for the locks of the frameworks, and for that of oauth2-proxy.</summary>
    private async Task<long?> FindLockAsync(SessionKey key, int database, CancellationToken cancellationToken)
    {
        var name = Databases.NameOf(key).ToArray();
        byte[][] names = [.. FrameworkTable.All.Select(row => row.LockOf(name)).OfType<byte[]>(), [.. name, .. ".lock"u8]];
        foreach (var candidate in names.Select(one => Databases.KeyOf(database, one)).Where(one => store.Supports(one, Need.Key)))
        {
            if ((await ReadEntryAsync(candidate, cancellationToken)).Entry is { } held)
            {
                return held.EndsAtMs;
            }
        }

        return null;
    }

    private async Task<EntryResult> ReadEntryAsync(SessionKey key, CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync(key, cancellationToken);
        read.Entry?.Value.Dispose();
        return read.Status is StoreStatus.Ok or StoreStatus.NotFound ? read : throw StoreFailedException.Of(read.Result);
    }
}
