using System.Buffers;
using System.Globalization;
using Holdfast.Storage;
using StackExchange.Redis;

namespace Holdfast.Move.Old;

/// <summary>The entries of an old store that runs Lua. A script looks at the fence and does its work in one step.</summary>
/// <param name="mostBytes">Larger values are not fetched.</param>
/// <param name="nowMs">The clock of the new store.</param>
internal sealed class ScriptedEntries(CheckedPrimary primary, OldClock clock, int mostBytes, Func<long> nowMs) : IOldEntries
{
    private static readonly string s_read = Load("entries") + Load("item_rights") + Load("read");
    private static readonly string s_commit = Load("entries") + Load("changes") + Load("steps") + Load("commit");
    private static readonly string s_ask = Load("entries") + Load("steps") + Load("ask");
    private static readonly string s_copies = Load("entries") + Load("changes") + Load("ledger") + Load("copies");
    private static readonly string s_draft = Load("entries") + Load("changes") + Load("ledger") + Load("draft");
    private static readonly string s_rights = Load("entries") + Load("item_rights") + Load("rights");

    private readonly RedisValue[] _settings =
    [
        primary.Server.RedisMajor >= 7 ? 1 : 0,
        primary.Server.HasFieldTtls ? 1 : 0,
        mostBytes,
        primary.Identity.ReplicationId,
    ];

    public async Task<OldRead> ReadAsync(
        string fence,
        int database,
        IReadOnlyList<byte[]> names,
        bool needsVersions,
        WholeLimit whole
    )
    {
        RedisKey[] keys = [fence, .. names.Select(name => (RedisKey)name)];
        var askedAtMs = nowMs();
        var reply = await EvaluateAsync(s_read, keys, [.. _settings, database, needsVersions ? 1 : 0, whole.Items, whole.Bytes]);
        clock.Observe((long)reply[1], askedAtMs, nowMs());
        return new((long)reply[0] == 1, [.. ((RedisResult[])reply[2]!).Select(ToEntry)]);
    }

    public async Task<WriteResult?> CommitAsync(string fence, IReadOnlyList<Change> changes, IReadOnlyList<OldStep> steps)
    {
        var outcome = (string)(await SendAsync(s_commit, fence, changes, [.. steps.SelectMany(step => step.Encode())]))!;
        return outcome switch
        {
            "Fenced" => null,
            "NoSortedSets" => WriteResult.Permanent(
                "the old store is a Holdfast without sorted sets: upgrade it, or run 'holdfast move finish'"
            ),
            _ => new WriteResult(Enum.Parse<StoreStatus>(outcome)),
        };
    }

    /// <summary>Runs copies.lua, and returns its number, or null for "Closed".</summary>
    public async Task<long?> WriteCopiesAsync(string fence, IReadOnlyList<Change> changes, RedisValue[] rest) =>
        await SendAsync(s_copies, fence, changes, rest) is { Resp2Type: ResultType.Integer } number ? (long)number : null;

    /// <summary>Runs draft.lua, and returns its result.</summary>
    public async Task<string> WriteDraftAsync(string fence, IReadOnlyList<Change> changes, RedisValue[] rest) =>
        (string)(await SendAsync(s_draft, fence, changes, rest))!;

    /// <summary>Runs the checks and reads of one large collection at one moment.</summary>
    /// <param name="room">The memory that the replies may take.</param>
    public async Task<OldAnswer> AskAsync(string fence, string type, IReadOnlyList<OldStep> steps, long room)
    {
        var key = steps[0].Key;
        var answer = await EvaluateAsync(
            s_ask,
            [fence, Databases.NameOf(key).ToArray()],
            [.. _settings, Databases.DatabaseOf(key.Utf8.Span)!.Value, type, room, .. steps.SelectMany(step => step.Encode())]
        );
        var replies = ((RedisResult[])answer[3]!).Select(reply => new OldReply((string)reply[0]!, ItemsOf(reply[1])));
        return new((long)answer[0] == 1, (int)answer[1], (long)answer[2], [.. replies], (long)answer[4] == 1);
    }

    public async Task<IReadOnlyList<string>> FindForbiddenCommandsAsync(string fence, MoveRights rights) =>
        [
            .. (
                (string[])(await EvaluateAsync(s_rights, [fence, $"{fence}:rights"], [.. _settings, rights.ToString()]))!
            ).Distinct(),
        ];

    private static List<ReadOnlyMemory<byte>> ItemsOf(RedisResult array) =>
        [.. ((byte[][])array!).Select(item => new ReadOnlyMemory<byte>(item))];

    private static bool KeepsExpiry(Change change) =>
        change.Edited is { } edited && edited == change.Basis.Value && change.EndsAtMs == change.Basis.EndsAtMs;

    /// <summary>Any of the new names in the key's database will do, because its put replaces the value afterwards.</summary>
    private static byte[]? TakeNewName(List<SessionKey> newNames, SessionKey renamed)
    {
        var index = newNames.FindIndex(key => Databases.DatabaseOf(key.Utf8.Span) == Databases.DatabaseOf(renamed.Utf8.Span));
        if (index < 0)
        {
            return null;
        }

        var name = Databases.NameOf(newNames[index]).ToArray();
        newNames.RemoveAt(index);
        return name;
    }

    /// <summary>Runs a script with the arguments of changes.lua.</summary>
    private Task<RedisResult> SendAsync(string script, string fence, IReadOnlyList<Change> changes, RedisValue[] rest)
    {
        List<RedisKey> keys = [fence];
        List<RedisValue> arguments = [.. _settings];
        var newNames = changes
            .Where(change => change is { Kind: ChangeKind.Put, IsOfRename: true, Edited: null })
            .Select(change => change.Key)
            .ToList();
        foreach (var change in changes)
        {
            // The library may still hold a command after its timeout, so it gets copies of the borrowed bytes.
            keys.Add(change.Kind == ChangeKind.Flush ? fence : Databases.NameOf(change.Key).ToArray());
            var (command, items) = change switch
            {
                { Edited: not null } => ("", []),
                { Kind: ChangeKind.Put } => new OldContent(change.EntryKind, change.Value.ToArray()).ToCommand(),
                { IsOfRename: true } when TakeNewName(newNames, change.Key) is { } name => ("RENAME", [name]),
                _ => ("", []),
            };
            arguments.AddRange(
                Databases.DatabaseOf(change.Key.Utf8.Span)!.Value,
                change.Kind.ToString(),
                change.Condition.ToString(),
                change.Basis.Kind.IsPaged()
                    ? OldContent.TypeOf(change.Basis.Kind)
                    : change.Basis.Version.ToString("x15", CultureInfo.InvariantCulture),
                clock.ToOld(change.Basis.EndsAtMs),
                KeepsExpiry(change) ? "Kept" : (RedisValue)clock.ToOld(change.EndsAtMs),
                command,
                items.Count
            );
            arguments.AddRange(items.Select(item => (RedisValue)item));
        }

        return EvaluateAsync(script, [.. keys], [.. arguments, .. rest]);
    }

    private async Task<RedisResult> EvaluateAsync(string script, RedisKey[] keys, RedisValue[] arguments)
    {
        var reply = await primary.Connection.EvaluateAsync(script, keys, arguments);
        return reply.Resp2Type != ResultType.Array && (string?)reply == "Changed" ? throw new PrimaryChangedException() : reply;
    }

    private static string Load(string name)
    {
        using StreamReader script = new(
            typeof(ScriptedEntries).Assembly.GetManifestResourceStream($"Holdfast.Move.Old.{name}.lua")!
        );
        return script.ReadToEnd();
    }

    private OldEntry? ToEntry(RedisResult entry)
    {
        var type = (string)entry[0]!;
        if (type == "none")
        {
            return null;
        }

        var version = long.Parse((string)entry[3]!, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var items = ItemsOf(entry[4]);
        var content = items.Count == 0 ? null : OldContent.Of(type, items, version);
        var endsAtMs = (long)entry[2] is >= 0 and var exact ? exact : long.MaxValue;
        return new(type, (long)entry[1], clock.ToNew(endsAtMs), content)
        {
            HasFieldTtls = (long)entry[5] == 1,
            Count = (int)entry[6],
        };
    }
}

/// <summary>A script has done nothing, because its server is not the primary that was checked: it has restarted, or changed its role.</summary>
internal sealed class PrimaryChangedException : Exception;
