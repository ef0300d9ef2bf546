using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Move.Old;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Requests;
using Holdfast.Values;
using StackExchange.Redis;

namespace Holdfast.Move.Remote;

/// <summary>Records one attempt's reads and edits of a large collection in the other store.</summary>
/// <remarks>Only those reads can conflict. So clients that add different members to one index never hinder each other.</remarks>
internal sealed class RemoteEntry(OldStore old, SessionKey key, OldEntry found, long nowMs) : SessionValue, ILazyEntry
{
    /// <summary>Each read repeats up to so many earlier ones. A work that only reads then needs no commit.</summary>
    private const int FewChecks = 8;

    private const int FewBytes = 64 * 1024;

    /// <summary>Lua's unpack takes only a few thousand values. The number is even, for pairs.</summary>
    private const int ArgumentsPerEdit = 1_000;

    /// <summary>EXEC hashes a watched collection in one script, which blocks all clients of the other store.</summary>
    private const int MaxWatchedBytes = 20 * 1024 * 1024;

    private const int OverheadBytes = 200;
    private const int LeastRoom = 1024 * 1024;

    private readonly List<OldStep> _checks = [];
    private readonly List<OldStep> _edits = [];
    private bool _dependsOnCount;
    private long _readBytes;

    public SessionKey Key { get; } = new(key.Utf8.ToArray());

    public EntryKind Kind => OldContent.KindOf(found.Type)!.Value;

    public Transaction Transaction { get; private set; } = null!;

    /// <summary>The count at the last read, without the edits.</summary>
    public int StoredCount { get; private set; } = found.Count;

    /// <summary>An estimate.</summary>
    public long BytesPerItem => found.Bytes / found.Count;

    public IReadOnlyList<OldStep> Checks => _checks;

    public IReadOnlyList<OldStep> Edits => _edits;

    /// <summary>Whether all recorded reads were true at the moment of the last one.</summary>
    public bool IsValidated { get; private set; }

    public override int Length => 0;

    public override int TtlSecondsLeft => SessionTtl.Until(found.EndsAtMs, nowMs).Seconds;

    public override Entry Entry => new(Kind.ToPaged(), this, found.EndsAtMs, Version: (long)Kind);

    public EntryValue Open(Transaction transaction)
    {
        Transaction = transaction;
        RemoteReads.Of(transaction).NoteOpened(Key);
        return Kind == EntryKind.Hash ? new RemoteHash(this)
            : Kind == EntryKind.Set ? new RemoteSet(this)
            : Kind == EntryKind.List ? new RemoteList(this)
            : new RemoteSortedSet(this);
    }

    /// <summary>The other store has no versions, so this costs a read of all items.</summary>
    public async ValueTask<long> ReadVersionAsync(Transaction transaction) =>
        await transaction.ReadAsync(Key) is { Edited: RemoteEntry opened } ? await opened.ReadDigestAsync() : Entry.Version;

    /// <summary>Returns what to throw if two reads contradict each other.</summary>
    public AttemptException EndInConflict() => new(Transaction.Conflict());

    public OldStep Read(string command, params RedisValue[] arguments) => new(StepRole.Read, Key, command, arguments);

    /// <summary>Adds a condition to the commit.</summary>
    public void Demand(OldStep read, StepRole role, RedisValue expected)
    {
        Record(_checks, read with { Role = role, Expected = expected });
        IsValidated = false;
    }

    /// <summary>Returns <see cref="StoredCount"/>, and makes each change of it a conflict.</summary>
    public int DependOnCount(string counter)
    {
        if (!_dependsOnCount)
        {
            _dependsOnCount = true;
            Demand(Read(counter), StepRole.Equal, StoredCount);
        }

        return StoredCount;
    }

    public void Edit(string command, params IEnumerable<RedisValue> arguments)
    {
        foreach (var some in arguments.Chunk(ArgumentsPerEdit))
        {
            Record(_edits, new(StepRole.Edit, Key, command, some));
        }
    }

    /// <summary>Runs commands on the stored collection, which lacks the edits.</summary>
    /// <param name="items">About how many they return. The budget refuses too many before the other store has any work.</param>
    /// <param name="isChecked">False if other replies at the commit are no conflict.</param>
    public async ValueTask<OldReply[]> AskAsync(IReadOnlyList<OldStep> reads, long items = 0, bool isChecked = true)
    {
        var validates = _checks.Count <= FewChecks && _readBytes <= FewBytes;
        OldStep[] steps = [.. validates ? _checks : [], .. reads];
        OldAnswer? answer = null;
        for (var bytes = items * (BytesPerItem + OverheadBytes); answer is not { Replies.Length: > 0 }; bytes = answer.Bytes)
        {
            Transaction.DemandRoom(bytes);
            answer = await RemoteReads.Of(Transaction).AskAsync(_ => TryAskAsync(steps, LeastRoom + bytes + (bytes / 4)));
        }

        Transaction.Hold(answer.Bytes);
        _readBytes += answer.Bytes;
        StoredCount = _dependsOnCount && answer.Count != StoredCount ? throw EndInConflict() : answer.Count;
        foreach (var (read, reply) in reads.Zip(isChecked ? answer.Replies : []))
        {
            Demand(read, StepRole.SameReply, reply.Digest);
        }

        IsValidated = validates;
        return answer.Replies;
    }

    /// <summary>Makes each change of an item a conflict. The other store hashes part by part, and only the commit hashes all at once.</summary>
    public async ValueTask<long> ReadDigestAsync()
    {
        var most = Math.Max(MaxWatchedBytes, Transaction.Limits.CommandValueBytes.Most);
        if (found.Bytes > most)
        {
            throw OperationException.Beyond(
                $"while a move forwards, WATCH takes no collection of more than {most} bytes",
                "Use a script in the application, or keep this client on the other store."
            );
        }

        var (digest, cursor, count) = (found.Type, 0L, OldCollection.ChunkItemsOf(found));
        do
        {
            var reply = (await AskAsync([Read("Digest", digest, cursor, count, "Part")], isChecked: false))[0].Items;
            (digest, cursor) = (Encoding.ASCII.GetString(reply[0].Span), Integers.Parse(reply[1].Span)!.Value);
        } while (cursor != 0);

        Demand(Read("Digest", found.Type, 0, count, "All"), StepRole.Equal, digest);
        _readBytes += found.Bytes;
        return long.Parse(digest, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }

    public override void CopyTo(IBufferWriter<byte> destination) { }

    private void Record(List<OldStep> steps, OldStep step)
    {
        Transaction.Hold(OverheadBytes + Key.Utf8.Length + step.Arguments.Sum(argument => argument.Length()));
        steps.Add(step);
    }

    /// <summary>The fence is a conflict too. The first read of the next attempt then switches the route.</summary>
    private async ValueTask<(WriteResult, OldAnswer)> TryAskAsync(OldStep[] steps, long room)
    {
        try
        {
            var answer = await old.AskAsync(found.Type, steps, room);
            return (answer.IsFenced || answer.Count == 0 ? WriteResult.Exists : WriteResult.Ok, answer);
        }
        catch (StoreFailedException failure)
        {
            return (failure.Result, null!);
        }
    }
}
