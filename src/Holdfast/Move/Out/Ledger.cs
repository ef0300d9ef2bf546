using System.Security.Cryptography;
using Holdfast.Move.Old;
using Holdfast.Storage;
using StackExchange.Redis;

namespace Holdfast.Move.Out;

internal enum CopyState
{
    Uncopied,
    Copied,

    /// <summary>The key was handed over, and is missing since Redis has evicted keys.</summary>
    Lost,
}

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

    /// <summary>Without an id in ARGV[3], it only checks. A refused move of version 0.5 has left a ledger with one member.</summary>
    private const string OpenScript = """
        if ARGV[1] ~= '0' and redis.pcall('SELECT', ARGV[1]).err then return 'NoDatabase' end
        local others = redis.call('EXISTS', KEYS[1]) == 0 and redis.call('DBSIZE') or 0
        local only = others == 1 and redis.pcall('RANDOMKEY')
        if type(only) == 'string' and string.find(only, '^holdfast:move%-out:%x+$') and redis.pcall('ZCARD', only) == 1 then
          others = others - redis.call('DEL', only)
        end
        if ARGV[2] == '1' and others > 0 then return 'NotEmpty' end
        if ARGV[3] then redis.call('ZADD', KEYS[1], 'NX', 'inf', 'open', ARGV[3], 'id') end
        return others > 0 and 'AmongOthers' or 'Ok'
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
        for index = 3, #ARGV do found[index - 2] = redis.call('ZSCORE', KEYS[1], ARGV[2] .. ARGV[index]) end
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

    /// <summary>Returns true if the ledger is new, and the database has other keys.</summary>
    /// <param name="mustBeEmpty">Refuses a database with other keys. They may be old sessions, whose users have logged out.</param>
    public Task<bool> OpenAsync(int database, bool mustBeEmpty) =>
        RunOpenScriptAsync(database, [mustBeEmpty, RandomNumberGenerator.GetInt32(int.MinValue, 0)]);

    /// <summary>Fails where <see cref="OpenAsync"/> would, and opens nothing.</summary>
    public Task DemandEmptyAsync(int database) => RunOpenScriptAsync(database, [true]);

    /// <summary>Returns a text that changes when Redis loses a ledger, even if the move opens that ledger again.</summary>
    public async Task<string> IdentifyAsync()
    {
        List<string?> ids = [];
        foreach (var database in await ListOpenAsync())
        {
            ids.Add($"{database}:{(await ReadScoresAsync(database, "", ["id"]))?[0]}");
        }

        return string.Join(' ', ids);
    }

    /// <summary>The databases that have a ledger.</summary>
    public async Task<List<int>> ListOpenAsync()
    {
        List<int> open = [];
        foreach (var (database, _, _) in await redis.CountAsync())
        {
            open.AddRange(await ReadScoresAsync(database, "", []) is null ? [] : [database]);
        }

        return open;
    }

    /// <summary>Returns the number that copies.lua describes, or null without a ledger.</summary>
    /// <param name="copies">Puts, deletes and checks.</param>
    /// <param name="terms">Null for a mirror. A hand-over ends the mirroring of the database.</param>
    public Task<long?> WriteAsync(int database, IReadOnlyList<Change> copies, HandOver? terms) =>
        redis.WriteCopiesAsync(
            [new(ChangeKind.Check, Databases.KeyOf(database, System.Text.Encoding.ASCII.GetBytes(Key))), .. copies],
            [.. HandOver.Encode(terms), .. copies.Select(copy => NameOf(SealedEntry.NameOf(copy.Key)))]
        );

    /// <summary>Returns what Redis has of each entry; null without a ledger.</summary>
    /// <param name="names">Each is a <see cref="SealedEntry.Name"/>.</param>
    /// <param name="epoch">A sweep has passed all keys of Redis in this epoch, and has noted that in their hand-overs.</param>
    public async Task<CopyState[]?> FindAsync(int database, IEnumerable<byte[]> names, bool isHandedOver, long epoch)
    {
        var scores = await ReadScoresAsync(database, isHandedOver ? "h" : "c", names.Select(name => (RedisValue)NameOf(name)));
        return scores is null ? null : Array.ConvertAll(scores, Judge);

        CopyState Judge(RedisValue score) =>
            score.IsNull ? CopyState.Uncopied
            : isHandedOver && Math.Max(0, -1 - (double)score) < 2 * epoch ? CopyState.Lost
            : CopyState.Copied;
    }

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
            await WriteAsync(database, [], new HandOver());
            long cursor = 0;
            do
            {
                (var names, cursor, _) = await redis.ListAsync(database, cursor);
                await WriteAsync(
                    database,
                    [.. names.Select(name => new Change(ChangeKind.Delete, Databases.KeyOf(database, name)))],
                    new HandOver()
                );
            } while (cursor != 0);
        }

        await CloseAllAsync();
    }

    public static byte[] NameOf(byte[] sealedName) => sealedName[..NameBytes];

    private async Task<bool> RunOpenScriptAsync(int database, RedisValue[] arguments) =>
        (string?)await RunAsync(OpenScript, [database, .. arguments]) switch
        {
            "NoDatabase" => throw new StoreFailedException($"{redis.Name} {Lacks(database)}"),
            "NotEmpty" => throw new StoreFailedException(
                $"{redis.Name} has other keys in database {database}, and old sessions among them would undo logouts: "
                    + "choose an empty Redis. FLUSHDB there helps too, but deletes any job queue or cache in that database"
            ),
            var result => result == "AmongOthers",
        };

    private async Task<RedisValue[]?> ReadScoresAsync(int database, string prefix, IEnumerable<RedisValue> members) =>
        await RunAsync(FindScript, [database, prefix, .. members]) is { IsNull: false } found ? (RedisValue[])found! : null;

    private async Task<RedisResult> RunAsync(string script, RedisValue[] arguments) =>
        await (await redis.ConnectAsync()).EvaluateAsync(script, [Key], arguments);
}
