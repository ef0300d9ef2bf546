using System.Globalization;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Sessions;
using StackExchange.Redis;

namespace Holdfast.Move.Old;

/// <summary>The Redis, Valkey or other Holdfast from which sessions move in. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <param name="mostBytes">Larger values are not fetched.</param>
/// <param name="nowMs">The clock of the new store. All ends that go in and out are by this clock.</param>
internal sealed class OldStore(RedisUrl url, MoveOptions options, int mostBytes, Func<long> nowMs) : IAsyncDisposable
{
    private const int KeysPerPage = 250;

    /// <summary>The longest life of a cookie. Sessions that come over on use can need so long.</summary>
    private static readonly TimeSpan s_fenceLife = TimeSpan.FromDays(400);

    private readonly OldConnection _connection = new(url, options);
    private readonly OldClock _clock = new();
    private volatile Introduction? _introduction;

    public RedisUrl Url => url;

    /// <summary>The key that tells all instances that this store is no longer the truth. Counts and lists leave it out.</summary>
    public string Fence { get; set; } = "holdfast:moved";

    /// <summary>Whether it has only the commands for plain sessions; false until it has answered.</summary>
    public bool IsPlain => _introduction?.Server.IsPlain ?? false;

    /// <summary>The section <c>server</c> of its first <c>INFO</c>.</summary>
    public async ValueTask<OldInfo> DescribeAsync() => (await IntroduceAsync()).Server;

    public async Task<OldInfo> ReadInfoAsync(string section) =>
        new((string?)await _connection.ExecuteAsync(0, "INFO", section) ?? "");

    /// <summary>The databases that have keys. A plain store cannot say, and names none.</summary>
    public async Task<List<(int Database, long Keys, long Expiring)>> CountAsync()
    {
        var info = await ReadInfoAsync("keyspace");
        if (info["holdfast_keyspace_unavailable"] is not null)
        {
            throw new StoreFailedException($"the old store {url} cannot reach its storage");
        }

        var fences = await CountFencesAsync(0);
        return
        [
            .. info.Keyspace.Select(count =>
                count.Database == 0 ? (0, count.Keys - fences, Math.Max(0, count.Expiring - fences)) : count
            ),
        ];
    }

    /// <inheritdoc cref="IOldEntries.ReadAsync"/>
    public async Task<OldRead> ReadAsync(int database, IReadOnlyList<byte[]> names, bool needsVersions = false) =>
        await (await IntroduceAsync()).Entries.ReadAsync(Fence, database, names, needsVersions);

    /// <summary>Reads all keys, in as many steps as their size needs. Missing ones are left out.</summary>
    /// <param name="needsFence">True after the change-over. See <see cref="DemandFenceAsync"/>.</param>
    public async IAsyncEnumerable<List<(byte[] Name, OldEntry Entry)>> ReadAllAsync(
        int database,
        IReadOnlyList<byte[]> names,
        bool needsFence
    )
    {
        for (var done = 0; done < names.Count; )
        {
            List<byte[]> asked = [.. names.Skip(done).Take(KeysPerPage)];
            var read = await ReadAsync(database, asked);
            done += read.IsFenced || !needsFence ? read.Entries.Count : throw FenceLost();
            yield return
            [
                .. asked.Zip(read.Entries).Where(pair => pair.Second is not null).Select(pair => (pair.First, pair.Second!)),
            ];
        }
    }

    /// <inheritdoc cref="IOldEntries.CommitAsync"/>
    public async Task<WriteResult?> CommitAsync(IReadOnlyList<Change> changes) =>
        await (await IntroduceAsync()).Entries.CommitAsync(Fence, changes);

    /// <inheritdoc cref="OldConnection.WaitUntilConnectedAsync"/>
    public async Task WaitUntilConnectedAsync(CancellationToken cancellationToken)
    {
        await IntroduceAsync();
        await _connection.WaitUntilConnectedAsync(cancellationToken);
    }

    public async Task<bool> IsFencedAsync()
    {
        await IntroduceAsync();
        return await _connection.ExistsAsync(Fence);
    }

    /// <summary>Without its fence, the store is not in the state of the change-over: it may lack sessions, or have deleted ones again.</summary>
    public async Task DemandFenceAsync()
    {
        if (!await IsFencedAsync())
        {
            throw FenceLost();
        }
    }

    public Task FenceAsync() =>
        _connection.ExecuteAsync(
            0,
            "SET",
            Fence,
            "Holdfast has taken over these sessions.",
            "EX",
            (long)s_fenceLife.TotalSeconds
        );

    /// <summary>Returns the next keys, as SCAN does. A key can come twice.</summary>
    public async Task<OldPage> ListAsync(int database, long cursor)
    {
        var server = await DescribeAsync();
        if (server.IsPlain)
        {
            return new([], Cursor: 0, Unlisted: null);
        }

        var reply = server.IsHoldfast
            ? await _connection.ExecuteAsync(database, "EXPORTKEYS", cursor)
            : await _connection.ExecuteAsync(database, "SCAN", cursor, "COUNT", KeysPerPage);
        if (reply[1].IsNull)
        {
            return new([], Cursor: 0, Math.Max(0, (long)reply[2] - await CountFencesAsync(database)));
        }

        var fence = Encoding.UTF8.GetBytes(Fence);
        var names = ((byte[][])reply[1]!).Where(name => !name.SequenceEqual(fence));
        return new([.. names], CursorOf(reply), server.IsHoldfast ? (long)reply[2] : 0);
    }

    /// <summary>Only a Holdfast that is not plain has this.</summary>
    public async Task<SealedPage> ExportAsync(int database, long cursor)
    {
        await IntroduceAsync();
        var reply = await _connection.ExecuteAsync(database, "EXPORTSEALED", cursor);
        var entries = ((RedisResult[])reply[1]!).Select(entry => new SealedEntry(
            (byte[])entry[0]!,
            _clock.ToNew((long)entry[1]),
            (byte[])entry[2]!
        ));
        var fence = SealedEntry.NameOf(new SessionKey(Encoding.UTF8.GetBytes(Fence)));
        return new(WriteResult.Ok, [.. entries.Where(entry => !entry.Name.SequenceEqual(fence))], CursorOf(reply));
    }

    /// <summary>What TYPE answers.</summary>
    public async Task<string> TypeOfAsync(int database, byte[] name) =>
        (string)(await _connection.ExecuteAsync(database, "TYPE", name))!;

    /// <summary>A random key of a Redis; null if the database has none.</summary>
    public async Task<byte[]?> DrawKeyAsync(int database) => (byte[]?)await _connection.ExecuteAsync(database, "RANDOMKEY");

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private static long CursorOf(RedisResult page) => long.Parse((string)page[0]!, CultureInfo.InvariantCulture);

    private StoreFailedException FenceLost() =>
        new(
            $"the old store {url} lacks the key {Fence}, so it has lost data or is the wrong store: "
                + "bring back the one that has it, or do without the rest by 'holdfast move abandon'"
        );

    private async Task<int> CountFencesAsync(int database) => database == 0 && await _connection.ExistsAsync(Fence) ? 1 : 0;

    /// <summary>Finds out what the store is. Until that has succeeded once, each caller tries it.</summary>
    private async ValueTask<Introduction> IntroduceAsync()
    {
        if (_introduction is { } known)
        {
            return known;
        }

        var server = await ReadInfoAsync("server");
        if (server.IsPlain)
        {
            return _introduction = new(server, new PlainEntries(_connection, nowMs));
        }

        if (server.Mode != "standalone" || server.RedisMajor < 5)
        {
            throw new StoreFailedException(
                $"the old store {url} is {server.Product} in the mode '{server.Mode}': a move needs a single primary of version 5 or later"
            );
        }

        // A read of no keys shows that scripts are allowed, and sets the clock before the first write.
        ScriptedEntries entries = new(_connection, server, _clock, mostBytes, nowMs);
        await entries.ReadAsync(Fence, 0, [], needsVersions: false);
        return _introduction = new(server, entries);
    }

    private sealed record Introduction(OldInfo Server, IOldEntries Entries);
}

/// <param name="Cursor">For the next page; 0 after the last one.</param>
/// <param name="Unlisted">Entries that were passed over, because their keys are not stored; null if their number is unknown.</param>
internal sealed record OldPage(IReadOnlyList<byte[]> Names, long Cursor, long? Unlisted)
{
    public bool IsComplete => Unlisted == 0;
}
