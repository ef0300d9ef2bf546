using System.Buffers.Binary;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Transactions.Logouts;

/// <summary>One version of the record that has each <see cref="EndedList"/> of the last <c>sessions.final_logout</c>. Immutable.</summary>
/// <remarks>
/// Each save of a session commits on the condition that this record is as its instance knows it, which is missing as a rule. The flush of
/// <c>sessions end-all</c> writes the record in its own commit. So no save gets past the flush without looking at the lists.
/// </remarks>
/// <param name="basis">Null for a missing record.</param>
public sealed class EndedLists(Entry? basis, EndedList[] lists)
{
    /// <summary>Each list of a database costs its saves a read, so only those of the last few commands stay.</summary>
    private const int MostPerDatabase = 4;

    public static EndedLists None { get; } = new(basis: null, []);

    public bool IsEmpty => basis is null;

    private static SessionKey Key => RecordFamilies.EndedKeysIndex.Key;

    public static async ValueTask<EndedLists> ReadAsync(Func<SessionKey, ValueTask<OwnRecord>> read)
    {
        var record = await read(Key);
        if (record.Bytes is null)
        {
            return None;
        }

        using BinaryReader stored = new(new MemoryStream(record.Bytes));
        return new(record.Basis, [.. Enumerable.Range(0, stored.ReadInt32()).Select(_ => EndedList.Read(stored))]);
    }

    public EndedLists UnlessExpired(long nowMs) => basis?.EndsAtMs <= nowMs ? None : this;

    /// <summary>The condition of a save. It needs no lock, because a flush takes that of its whole database.</summary>
    public Change ToCheck() =>
        new(ChangeKind.Check, Key, basis is null ? Condition.Absent : Condition.SameValue)
        {
            Basis = basis ?? default,
            IsRecord = true,
        };

    /// <summary>The put that adds the lists of a flush. It fails if another flush has come in between.</summary>
    public Change Add(IEnumerable<EndedList> added, long nowMs)
    {
        EndedList[] kept =
        [
            .. lists
                .Where(list => list.EndsAtMs > nowMs)
                .Concat(added.Select(list => list with { AtMs = nowMs }))
                .GroupBy(list => list.Database)
                .SelectMany(ofDatabase => ofDatabase.TakeLast(MostPerDatabase)),
        ];
        using MemoryStream bytes = new();
        using BinaryWriter stored = new(bytes);
        stored.Write(kept.Length);
        Array.ForEach(kept, list => list.Write(stored));
        return ToCheck() with
        {
            Kind = ChangeKind.Put,
            IsRecord = false,
            Value = new(bytes.ToArray()),
            EndsAtMs = kept.Max(list => list.EndsAtMs),
            MayUseDiskReserve = true,
        };
    }

    /// <summary>Returns the latest list that has a key, or null.</summary>
    public async ValueTask<EndedList?> FindAsync(Func<SessionKey, ValueTask<OwnRecord>> read, SessionKey key)
    {
        foreach (var list in lists.Reverse().Where(list => list.Database == Databases.DatabaseOf(key.Utf8.Span)))
        {
            var hash = BinaryPrimitives.ReadUInt64BigEndian(SealedEntry.NameOf(key));
            if (EndedList.IsOn((await read(list.PageFor(hash))).Bytes, hash))
            {
                return list;
            }
        }

        return null;
    }
}
