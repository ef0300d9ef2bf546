using System.Globalization;
using System.Text;
using Holdfast.Options;
using Holdfast.Storage;
using StackExchange.Redis;

namespace Holdfast.Move.Old;

/// <summary>The Redis, Valkey or other Holdfast from which sessions move in. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <param name="isTarget">True for the Redis to which sessions move out. It is reached in the same way.</param>
/// <param name="mostBytes">Larger values are not fetched.</param>
/// <param name="nowMs">The clock of the new store. All ends that go in and out are by this clock.</param>
internal sealed class OldStore(
    RedisUrl url,
    MoveOptions options,
    int mostBytes,
    Func<long> nowMs,
    TimeProvider time,
    bool isTarget = false
) : IAsyncDisposable
{
    /// <summary>A Holdfast may be unable to list its keys, so nobody could find a fence by its prefix. It gets this key beside the fence.</summary>
    public const string MarkerOfHoldfast = "holdfast:moved:away";

    private const int KeysPerPage = 250;

    private const string FenceText = "Holdfast has taken over these sessions.";

    /// <summary>The longest life of a cookie. Sessions that come over on use can need so long.</summary>
    private static readonly TimeSpan s_fenceLife = TimeSpan.FromDays(400);

    private readonly OldPrimary _primary = new(url, options, time, isTarget);
    private readonly OldClock _clock = new();
    private volatile Introduction? _introduction;
    private long _ownWrites;

    public RedisUrl Url => url;

    public TimeProvider Time => time;

    /// <summary>The running copies of its large collections in this process.</summary>
    public SharedCopies Copies { get; } = new();

    public IReplicas Replicas => field ??= new OldReplicas(this);

    /// <inheritdoc cref="OldPrimary.Name"/>
    public string Name => _primary.Name;

    /// <summary>The key that a move out has in place of a fence. Lists leave it out, and the drafts that begin with it.</summary>
    public string? Ledger { get; set; }

    /// <summary>The server lacks the databases from this number on. Only a move out looks for that.</summary>
    public int DatabaseCount { get; set; } = Databases.MaxCount;

    /// <summary>The key that tells all instances that this store is no longer the truth. Counts and lists leave it out.</summary>
    public string Fence { get; set; } = "holdfast:moved";

    /// <inheritdoc cref="OldPrimary.Known"/>
    public OldServer? Known
    {
        get => _primary.Known;
        set => _primary.Known = value;
    }

    /// <summary>The primary that this instance has used last; null until one has answered.</summary>
    public OldServer? LastSeen => _introduction?.Primary.Identity;

    /// <summary>Whether it has only the commands for strings; false until it has answered.</summary>
    public bool HasOnlyStrings => _introduction?.Primary.Server.HasOnlyStrings ?? false;

    /// <summary>Whether any read has met a hash whose fields have TTLs.</summary>
    public bool HasSeenFieldTtls { get; private set; }

    /// <summary>The changes that this instance has made since the change-over, and that are not accounted for yet.</summary>
    public long OwnWrites => Volatile.Read(ref _ownWrites);

    public void ForgetOwnWrites(long count) => Interlocked.Add(ref _ownWrites, -count);

    /// <summary>The section <c>server</c> of the primary's first <c>INFO</c>.</summary>
    public async ValueTask<OldInfo> DescribeAsync() => (await IntroduceAsync()).Primary.Server;

    public async Task<OldInfo> ReadInfoAsync(string section) =>
        await (await _primary.GetAsync()).Connection.ReadInfoAsync(section);

    public OldLogin Login => _primary.Login;

    /// <summary>The connection to the primary.</summary>
    public async Task<OldConnection> ConnectAsync() => (await _primary.GetAsync()).Connection;

    /// <inheritdoc cref="OldPrimary.Is"/>
    public bool IsPrimary(OldConnection connection) => _primary.Is(connection);

    /// <summary>Returns the primary as it is now, and leaves one that has restarted or changed its role.</summary>
    public Task<CheckedPrimary> LookAsync() =>
        OnPrimaryAsync(async introduction =>
        {
            var primary = introduction.Primary;
            var replication = primary.Server.IsHoldfast
                ? primary.Replication
                : await primary.Connection.ReadInfoAsync("replication");
            CheckedPrimary now = new(primary.Connection, primary.Server, replication);
            return replication.IsReplica || now.Identity.ReplicationId != primary.Identity.ReplicationId
                ? throw new PrimaryChangedException()
                : now;
        });

    /// <inheritdoc cref="OldPrimary.FollowSentinelsAsync"/>
    public Task FollowSentinelsAsync() => _primary.FollowSentinelsAsync();

    /// <inheritdoc cref="IOldEntries.FindForbiddenCommandsAsync"/>
    public Task<IReadOnlyList<string>> FindForbiddenCommandsAsync(MoveRights rights) =>
        OnPrimaryAsync(known => known.Entries.FindForbiddenCommandsAsync(Fence, rights));

    /// <summary>The databases that have keys. A store with only strings cannot say, and names none.</summary>
    public async Task<List<(int Database, long Keys, long Expiring)>> CountAsync()
    {
        var info = await ReadInfoAsync("keyspace");
        if (info["holdfast_keyspace_unavailable"] is not null)
        {
            throw new StoreFailedException($"{Name} cannot reach its storage");
        }

        var fences = await CountFencesAsync(0);
        var expiringFences = fences > 0 && (long)await ExecuteAsync(0, "TTL", Fence) > 0 ? fences : 0;
        return
        [
            .. info.Keyspace.Select(count =>
                count.Database == 0 ? (0, count.Keys - fences, Math.Max(0, count.Expiring - expiringFences)) : count
            ),
        ];
    }

    /// <inheritdoc cref="IOldEntries.ReadAsync"/>
    public async Task<OldRead> ReadAsync(
        int database,
        IReadOnlyList<byte[]> names,
        bool needsVersions = false,
        WholeLimit? whole = null
    )
    {
        var read = await OnPrimaryAsync(known =>
            known.Entries.ReadAsync(Fence, database, names, needsVersions, whole ?? WholeLimit.None)
        );
        if (read.Entries.Any(entry => entry is { HasFieldTtls: true }))
        {
            HasSeenFieldTtls = true;
        }

        Copies.NoteCollection(read.Entries.Max(entry => entry?.Count) ?? 0);
        return read;
    }

    /// <summary>Reads all keys, in as many steps as their size needs. Missing ones are left out.</summary>
    /// <param name="needsFence">True after the change-over. See <see cref="DemandFenceAsync"/>.</param>
    public async IAsyncEnumerable<List<(byte[] Name, OldEntry Entry)>> ReadAllAsync(
        int database,
        IReadOnlyList<byte[]> names,
        bool needsFence,
        WholeLimit whole,
        bool needsVersions = false
    )
    {
        for (var done = 0; done < names.Count; )
        {
            List<byte[]> asked = [.. names.Skip(done).Take(KeysPerPage)];
            var read = await ReadAsync(database, asked, needsVersions, whole);
            done += read.IsFenced || !needsFence ? read.Entries.Count : throw FenceLost();
            yield return
            [
                .. asked.Zip(read.Entries).Where(pair => pair.Second is not null).Select(pair => (pair.First, pair.Second!)),
            ];
        }
    }

    /// <inheritdoc cref="IOldEntries.CommitAsync"/>
    /// <remarks>If it throws, the changes may have been applied.</remarks>
    public async Task<WriteResult?> CommitAsync(IReadOnlyList<Change> changes, IReadOnlyList<OldStep> steps)
    {
        var introduction = await IntroduceAsync();
        try
        {
            return await introduction.Entries.CommitAsync(Fence, changes, steps);
        }
        catch (PrimaryChangedException)
        {
            _primary.Drop(introduction.Primary);
            return PrimaryChanged().Result;
        }
    }

    /// <inheritdoc cref="ScriptedEntries.WriteCopiesAsync"/>
    public Task<long?> WriteCopiesAsync(IReadOnlyList<Change> changes, RedisValue[] rest) =>
        OnPrimaryAsync(known => ((ScriptedEntries)known.Entries).WriteCopiesAsync(Fence, changes, rest));

    /// <inheritdoc cref="ScriptedEntries.WriteDraftAsync"/>
    public Task<string> WriteDraftAsync(IReadOnlyList<Change> changes, RedisValue[] rest) =>
        OnPrimaryAsync(known => ((ScriptedEntries)known.Entries).WriteDraftAsync(Fence, changes, rest));

    /// <inheritdoc cref="ScriptedEntries.AskAsync"/>
    public async Task<OldAnswer> AskAsync(string type, IReadOnlyList<OldStep> steps, long room)
    {
        var answer = await OnPrimaryAsync(known => ((ScriptedEntries)known.Entries).AskAsync(Fence, type, steps, room));
        if (answer.HasFieldTtls)
        {
            HasSeenFieldTtls = true;
        }

        return answer;
    }

    /// <inheritdoc cref="OldConnection.WaitUntilConnectedAsync"/>
    public async Task WaitUntilConnectedAsync(CancellationToken cancellationToken) =>
        await (await IntroduceAsync()).Primary.Connection.WaitUntilConnectedAsync(cancellationToken);

    public async Task<bool> IsFencedAsync() => (await ReadAsync(0, [])).IsFenced;

    /// <summary>Without its fence, the store is not in the state of the change-over: it may lack sessions, or have deleted ones again.</summary>
    public async Task DemandFenceAsync()
    {
        if (!await IsFencedAsync())
        {
            throw FenceLost();
        }
    }

    /// <summary>A Redis gets the fence without a TTL, because hosted ones evict keys that have one. A Holdfast could add its default TTL.</summary>
    public async Task FenceAsync()
    {
        if (!(await LookAsync()).Server.IsHoldfast)
        {
            await ExecuteAsync(0, "SET", Fence, FenceText);
            return;
        }

        await ExecuteAsync(0, "SET", MarkerOfHoldfast, FenceText, "EX", (long)s_fenceLife.TotalSeconds);
        await ExecuteAsync(0, "SET", Fence, FenceText, "EX", (long)s_fenceLife.TotalSeconds);
    }

    /// <summary>For a fence that a Redis has evicted.</summary>
    public async Task RestoreFenceAsync()
    {
        try
        {
            Interlocked.Add(ref _ownWrites, (await ExecuteAsync(0, "SET", Fence, FenceText, "NX")).IsNull ? 0 : 1);
        }
        catch (StoreFailedException failure)
        {
            throw new StoreFailedException(failure.Message); // its lack of memory must not pass for a full disk of the new store
        }
    }

    /// <summary>Deletes a key although the fence is there.</summary>
    public async Task EraseAsync(SessionKey key) =>
        Interlocked.Add(
            ref _ownWrites,
            (long)await ExecuteAsync(Databases.DatabaseOf(key.Utf8.Span)!.Value, "DEL", Databases.NameOf(key).ToArray())
        );

    /// <summary>Returns the next keys, as SCAN does. A key can come twice.</summary>
    public async Task<OldPage> ListAsync(int database, long cursor)
    {
        var server = await DescribeAsync();
        if (server.HasOnlyStrings)
        {
            return new([], Cursor: 0, Unlisted: null);
        }

        var reply = server.IsHoldfast
            ? await ExecuteAsync(database, "EXPORTKEYS", cursor)
            : await ExecuteAsync(database, "SCAN", cursor, "COUNT", KeysPerPage);
        if (reply[1].IsNull)
        {
            return new([], Cursor: 0, Math.Max(0, (long)reply[2] - await CountFencesAsync(database)));
        }

        var own = Encoding.UTF8.GetBytes(Ledger ?? Fence);
        var names = ((byte[][])reply[1]!).Where(name =>
            Ledger is null ? !name.SequenceEqual(own) && !Ascii.Equals(name, MarkerOfHoldfast) : !name.AsSpan().StartsWith(own)
        );
        return new([.. names], CursorOf(reply), server.IsHoldfast ? (long)reply[2] : 0);
    }

    /// <summary>Only a Holdfast with scripts has this.</summary>
    public async Task<SealedPage> ExportAsync(int database, long cursor)
    {
        await IntroduceAsync();
        var reply = await ExecuteAsync(database, "EXPORTSEALED", cursor);
        var entries = ((RedisResult[])reply[1]!).Select(entry => new SealedEntry(
            (byte[])entry[0]!,
            _clock.ToNew((long)entry[1]),
            (byte[])entry[2]!
        ));
        var own = Array.ConvertAll([Fence, MarkerOfHoldfast], key =>
            SealedEntry.NameOf(new SessionKey(Encoding.UTF8.GetBytes(key)))
        );
        return new(
            WriteResult.Ok,
            [.. entries.Where(entry => !own.Any(name => entry.Name.SequenceEqual(name)))],
            CursorOf(reply)
        );
    }

    /// <summary>Returns the next encrypted pages of a collection whose root <see cref="ExportAsync"/> has returned.</summary>
    public async Task<(List<(long Number, byte[] Bytes)> Pages, long LastNumber, long Cursor)> ExportPagesAsync(
        long collection,
        long cursor
    )
    {
        var reply = await ExecuteAsync(0, "EXPORTPAGES", cursor, collection);
        return (
            [.. ((RedisResult[])reply[1]!).Select(page => ((long)page[0], (byte[])page[1]!))],
            (long)reply[2],
            CursorOf(reply)
        );
    }

    /// <summary>What TYPE answers.</summary>
    public async Task<string> TypeOfAsync(int database, byte[] name) => (string)(await ExecuteAsync(database, "TYPE", name))!;

    /// <summary>A random key of a Redis; null if the database has none.</summary>
    public async Task<byte[]?> DrawKeyAsync(int database) => (byte[]?)await ExecuteAsync(database, "RANDOMKEY");

    public ValueTask DisposeAsync() => _primary.DisposeAsync();

    private static long CursorOf(RedisResult page) => long.Parse((string)page[0]!, CultureInfo.InvariantCulture);

    public StoreFailedException FenceLost() =>
        new(
            $"{Name} lacks the key {Fence}, so it has lost data or is the wrong store: "
                + "bring back the one that has it, or do without the rest by 'holdfast move abandon'"
        );

    private StoreFailedException PrimaryChanged() => new($"{Name} has just restarted or changed its primary");

    private async Task<int> CountFencesAsync(int database) =>
        database == 0 ? (await IsFencedAsync() ? 1 : 0) + (await HasMarkerOfHoldfastAsync() ? 1 : 0) : 0;

    private async Task<bool> HasMarkerOfHoldfastAsync() =>
        (await DescribeAsync()).IsHoldfast && await (await ConnectAsync()).ExistsAsync(MarkerOfHoldfast);

    private async Task<RedisResult> ExecuteAsync(int database, string command, params object[] arguments) =>
        await (await _primary.GetAsync()).Connection.ExecuteAsync(database, command, arguments);

    /// <summary>Asks once more if the primary has changed.</summary>
    private async Task<T> OnPrimaryAsync<T>(Func<Introduction, Task<T>> ask, bool isRepeat = false)
    {
        var introduction = await IntroduceAsync();
        try
        {
            return await ask(introduction);
        }
        catch (PrimaryChangedException)
        {
            _primary.Drop(introduction.Primary);
            return isRepeat ? throw PrimaryChanged() : await OnPrimaryAsync(ask, isRepeat: true);
        }
    }

    /// <summary>Finds out how to talk to the primary. Until that has succeeded once for it, each caller tries it.</summary>
    private async ValueTask<Introduction> IntroduceAsync()
    {
        var primary = await _primary.GetAsync();
        if (_introduction is { } known && ReferenceEquals(known.Primary, primary))
        {
            return known;
        }

        if (primary.Server.HasOnlyStrings)
        {
            return _introduction = new(primary, new StringEntries(primary.Connection, nowMs));
        }

        try
        {
            // A read of no keys shows that scripts are allowed, and sets the clock before the first write.
            ScriptedEntries entries = new(primary, _clock, mostBytes, nowMs);
            await entries.ReadAsync(Fence, 0, [], needsVersions: false, WholeLimit.None);
            return _introduction = new(primary, entries);
        }
        catch (PrimaryChangedException)
        {
            _primary.Drop(primary);
            throw PrimaryChanged();
        }
    }

    private sealed record Introduction(CheckedPrimary Primary, IOldEntries Entries);
}
