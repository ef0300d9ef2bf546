using Holdfast.Move.Old;
using Holdfast.Sessions;
using StackExchange.Redis;

namespace Holdfast.Move.Out;

/// <summary>
/// One sorted set in each database of the Redis that a move out fills. It tells which keys are copies, and which were handed over.
/// ledger.lua has the rules. Each failure is a <see cref="StoreFailedException"/>.
/// </summary>
/// <remarks>
/// It lies beside its keys, so a flush or an older snapshot affects both alike. Its members are hashes of keys, so a sweep can
/// also count the sealed entries that Redis lacks. Deleting each key from the store at its hand-over would need no ledger, but a
/// crash of Redis in that minute would lose idle sessions too.
/// </remarks>
internal sealed class Ledger(string id, OldStore redis)
{
    /// <summary>Enough of a hash that no client can find two keys with one name.</summary>
    private const int NameBytes = 16;

    private const string OpenScript = """
        if ARGV[1] ~= '0' and redis.pcall('SELECT', ARGV[1]).err then return 'NoDatabase' end
        if ARGV[2] == '1' and redis.call('EXISTS', KEYS[1]) == 0 and redis.call('DBSIZE') > 0 then return 'NotEmpty' end
        redis.call('ZADD', KEYS[1], 'inf', 'open')
        return 'Ok'
        """;

    /// <summary>Hosted servers refuse CONFIG GET. The last database comes first, because it usually exists.</summary>
    private const string CountDatabasesScript = """
        local count = tonumber(ARGV[1])
        while count > 1 and redis.pcall('SELECT', count - 1).err do count = count - 1 end
        return count
        """;

    private const string FindScript = """
        if (ARGV[1] ~= '0' and redis.pcall('SELECT', ARGV[1]).err) or redis.call('EXISTS', KEYS[1]) == 0 then return false end
        local found = {}
        for index = 3, #ARGV do found[index - 2] = redis.call('ZSCORE', KEYS[1], ARGV[2] .. ARGV[index]) and 1 or 0 end
        return found
        """;

    private const string CloseScript = """
        if ARGV[1] ~= '0' then
          redis.call('SELECT', ARGV[1])
        end
        for _, draft in ipairs(redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', '-inf')) do
          redis.call('UNLINK', draft)
        end
        return redis.call('UNLINK', KEYS[1])
        """;

    public string Key { get; } = $"holdfast:move-out:{id}";

    public static string Lacks(int database) =>
        $"has no database {database}: raise its setting 'databases', or allow SELECT to this user";

    public async Task<int> CountDatabasesAsync(int most) => (int)await RunAsync(CountDatabasesScript, [most]);

    /// <param name="mustBeEmpty">Refuses a database with other keys. They may be old sessions, whose users have logged out.</param>
    public async Task OpenAsync(int database, bool mustBeEmpty)
    {
        var obstacle = (string?)await RunAsync(OpenScript, [database, mustBeEmpty]) switch
        {
            "NoDatabase" => Lacks(database),
            "NotEmpty" => $"has other keys in database {database}, and old sessions among them would undo logouts: "
                + "choose an empty Redis. FLUSHDB there helps too, but deletes any job queue or cache in that database",
            _ => null,
        };
        if (obstacle is not null)
        {
            throw new StoreFailedException($"{redis.Name} {obstacle}");
        }
    }

    /// <summary>The databases that have a ledger.</summary>
    public async Task<List<int>> ListOpenAsync()
    {
        List<int> open = [];
        foreach (var (database, _, _) in await redis.CountAsync())
        {
            open.AddRange(await FindAsync(database, [], isHandedOver: false) is null ? [] : [database]);
        }

        return open;
    }

    /// <summary>Returns how many of the deletes have met another program's key, which stays. Returns null without a ledger.</summary>
    /// <param name="copies">Puts and deletes.</param>
    /// <param name="handsOver">Lets Redis alone decide about these keys from now on, and ends the mirroring of the database.</param>
    public Task<long?> WriteAsync(int database, IReadOnlyList<Change> copies, bool handsOver) =>
        redis.WriteCopiesAsync(
            [new(ChangeKind.Check, Databases.KeyOf(database, System.Text.Encoding.ASCII.GetBytes(Key))), .. copies],
            [handsOver, .. copies.Select(copy => NameOf(SealedEntry.NameOf(copy.Key)))]
        );

    /// <summary>Returns for each entry whether Redis has got it; null without a ledger.</summary>
    public async Task<bool[]?> FindAsync(int database, IEnumerable<SealedEntry> entries, bool isHandedOver) =>
        await RunAsync(FindScript, [database, isHandedOver ? "h" : "c", .. entries.Select(entry => NameOf(entry.Name))])
            is { IsNull: false } found
            ? (bool[])found!
            : null;

    public async Task<bool> IsHandedOverAsync(int database, SessionKey key) =>
        await FindAsync(database, [new(SealedEntry.NameOf(key), 0, [])], isHandedOver: true) is [true];

    public async Task CloseAllAsync()
    {
        foreach (var database in await ListOpenAsync())
        {
            await RunAsync(CloseScript, [database]);
        }
    }

    /// <summary>Deletes all copies and the ledgers. The keys of other programs stay.</summary>
    public async Task EraseAllAsync()
    {
        foreach (var database in await ListOpenAsync())
        {
            await WriteAsync(database, [], handsOver: true);
            long cursor = 0;
            do
            {
                (var names, cursor, _) = await redis.ListAsync(database, cursor);
                await WriteAsync(
                    database,
                    [.. names.Select(name => new Change(ChangeKind.Delete, Databases.KeyOf(database, name)))],
                    handsOver: true
                );
            } while (cursor != 0);
        }

        await CloseAllAsync();
    }

    public static byte[] NameOf(byte[] sealedName) => sealedName[..NameBytes];

    private async Task<RedisResult> RunAsync(string script, RedisValue[] arguments) =>
        await (await redis.ConnectAsync()).EvaluateAsync(script, [Key], arguments);
}
