using System.Security.Cryptography;
using Holdfast.Postgres.Tables;
using Holdfast.Sealing;
using Holdfast.Sessions;

namespace Holdfast.Postgres.Requests;

/// <summary>A <see cref="Change"/> as the table gets it: with the key hashed and the value sealed.</summary>
/// <param name="Key">For a flush, the start of all keys of its database.</param>
internal sealed record RowChange(ChangeKind Kind, byte[] Key, Condition Condition = Condition.Always)
{
    public long BasisVersion { get; init; }

    /// <summary>A negative value stands for <see cref="Change.IgnoresUpToMs"/>. Functions before revision 3 ignore it.</summary>
    public long BasisEndsAtMs { get; init; }

    /// <summary>The lock of a session covers its tombstone.</summary>
    public bool NeedsLock => BasisEndsAtMs >= 0;

    public long EndsAtMs { get; init; }

    /// <summary>Empty unless it is a put.</summary>
    public byte[] Entry { get; init; } = [];

    /// <summary>The start of the nonce, which is new for each put.</summary>
    public long Version => Entry.Length == 0 ? 0 : EntrySeal.WriteIdOf(Entry);

    /// <summary>True if a user could be logged in again, were this change lost. A new value can be that of an emptied session.</summary>
    public bool MayLogOut =>
        Key[0] < Databases.Count
        && Kind switch
        {
            ChangeKind.Check => false,
            ChangeKind.Put => Condition != Condition.Absent,
            ChangeKind.Renew => EndsAtMs != 0 && (BasisEndsAtMs == 0 || EndsAtMs < BasisEndsAtMs),
            _ => true,
        };

    /// <summary>The put of an entry from another store. An end in its header stays there unused, because the tag covers it.</summary>
    public static RowChange Of(int database, SealedEntry entry) =>
        new(ChangeKind.Put, RowKeys.Of(database, entry.Name), Condition.Absent)
        {
            EndsAtMs = entry.EndsAtMs,
            Entry = entry.Bytes,
        };

    /// <param name="ids">Null to store no ids.</param>
    public static RowChange Of(in Change change, IdSeal? ids)
    {
        if (change.Kind == ChangeKind.Flush)
        {
            return new RowChange(ChangeKind.Flush, RowKeys.StartOf(Databases.DatabaseOf(change.Key.Utf8.Span)));
        }

        EntrySeal seal = EntrySeal.Of(change.Key.Utf8.Span, stackalloc byte[SHA512.HashSizeInBytes]);
        byte[] entry = [];
        if (change.Kind == ChangeKind.Put)
        {
            // The header has no end, because its tag would cover it. A renewal then writes only its column.
            EntryHeader header = EntryHeader.For(change.Key, change.EntryKind, endsAtMs: 0, ids);
            entry = GC.AllocateUninitializedArray<byte>(EntrySeal.EntryBytes(change.Value.Length, header));
            seal.Encrypt(header, change.Value, entry, ids);
        }

        return new RowChange(change.Kind, RowKeys.Of(change.Key, seal), change.Condition)
        {
            BasisVersion = change.Basis.Version,
            BasisEndsAtMs = change.IgnoresUpToMs > 0 ? -change.IgnoresUpToMs : change.Basis.EndsAtMs,
            EndsAtMs = change.EndsAtMs,
            Entry = entry,
        };
    }
}
