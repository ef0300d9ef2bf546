using System.Buffers;
using System.Security.Cryptography;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>A <see cref="Change"/> as the table gets it: with the key hashed and the value sealed.</summary>
/// <param name="Key">For a flush, the start of all keys of its database.</param>
internal sealed record RowChange(ChangeKind Kind, byte[] Key, Condition Condition = Condition.Always)
{
    private const int MaxRewrittenBytes = 64 * 1024;

    public long BasisVersion { get; init; }

    /// <summary>A negative value stands for <see cref="Change.IgnoresUpToMs"/>. Functions before revision 3 ignore it.</summary>
    public long BasisEndsAtMs { get; init; }

    /// <summary>The lock of a session covers its tombstone and its record. That of its database covers the tombstone of a flush.</summary>
    public bool NeedsLock { get; init; } = true;

    /// <inheritdoc cref="Change.AddsData"/>
    public bool AddsData { get; init; } = Kind is ChangeKind.Put or ChangeKind.Renew;

    public long EndsAtMs { get; init; }

    /// <summary>Empty unless it is a put, or a renewal with another TTL or state of slack than the entry has.</summary>
    public byte[] Entry { get; init; } = [];

    /// <summary>The start of the nonce, which is new for each put. A renewal keeps the version.</summary>
    public long Version => Kind == ChangeKind.Put ? EntrySeal.WriteIdOf(Entry) : BasisVersion;

    /// <summary>What a read finds after the change; null for nothing, and if its value is only borrowed.</summary>
    public Entry? Result { get; init; }

    public ChangeKind KindOfRow => Entry.Length > 0 ? ChangeKind.Put : Kind;

    /// <summary>True if a user could be logged in again, were this change lost. A new value can be that of an emptied session.</summary>
    public bool MayLogOut =>
        Key[0] != DatabaseCode.Own
        && Kind switch
        {
            ChangeKind.Check => false,
            ChangeKind.Put => Condition != Condition.Absent,
            ChangeKind.Renew => EndsAtMs != 0 && (BasisEndsAtMs == 0 || EndsAtMs < BasisEndsAtMs),
            _ => true,
        };

    /// <summary>True for a logout and for a client's new value. A lost renewal only makes a session expire a little earlier.</summary>
    public bool NeedsStandby => MayLogOut || (Kind == ChangeKind.Put && Key[0] != DatabaseCode.Own);

    /// <summary>The put of an entry from another store. An end in its header stays there unused, because the tag covers it.</summary>
    public static RowChange Of(int database, SealedEntry entry) =>
        new(ChangeKind.Put, RowKeys.Of(database, entry.Name), Condition.Absent)
        {
            EndsAtMs = entry.EndsAtMs,
            Entry = entry.Bytes,
        };

    /// <param name="ids">Null to store no ids.</param>
    public static RowChange Of(in Change change, IdSeal? ids, long nowMs, ValueSecrets? secrets = null)
    {
        change.CheckInvariants();
        if (change.Kind == ChangeKind.Flush)
        {
            return new RowChange(ChangeKind.Flush, RowKeys.StartOf(Databases.DatabaseOf(change.Key.Utf8.Span)));
        }

        EntrySeal seal = EntrySeal.Of(change.Key.Utf8.Span, stackalloc byte[SHA512.HashSizeInBytes], secrets);
        bool needsSecret = change.Kind == ChangeKind.Renew ? change.Basis.HasSecret : change.NeedsSecret;
        uint mark = needsSecret ? secrets?.SealingMark ?? 0 : 0;
        OwnerStamp? owners = change.Kind == ChangeKind.Renew ? change.Owners ?? change.Basis.Owners : change.Owners;
        byte[] entry = [];
        int ttlSeconds = change.TtlSecondsAt(nowMs);
        if (ValueToSeal(change, ttlSeconds) is var (kind, value))
        {
            // The header has no end, because its tag would cover it. A renewal then writes only its column.
            EntryHeader header = EntryHeader.For(change.Key, kind, endsAtMs: 0, ids).WithSecret(mark).WithOwners(owners) with
            {
                TtlSeconds = ttlSeconds,
                Slack = change.Slack,
                IsSession = change.IsSession,
            };
            entry = GC.AllocateUninitializedArray<byte>(EntrySeal.EntryBytes(value.Length, header));
            seal.Encrypt(header, value, entry, ids);
        }

        return new RowChange(change.Kind, RowKeys.Of(change.Key, seal), change.Condition)
        {
            NeedsLock =
                change is { IgnoresUpToMs: <= 0, IsRecord: false }
                && !(change.Kind == ChangeKind.Check && Tombstone.IsKey(change.Key)),
            AddsData = change.AddsData,
            BasisVersion = change.Basis.Version,
            BasisEndsAtMs = change.IgnoresUpToMs > 0 ? -change.IgnoresUpToMs : change.Basis.EndsAtMs,
            EndsAtMs = change.EndsAtMs,
            Entry = entry,
            Result = ResultOf(change, entry, nowMs) is { } result
                ? result with
                {
                    TtlSeconds = TtlStamp.Round(ttlSeconds),
                    Slack = change.Slack,
                    HasSecret = needsSecret,
                    Owners = owners,
                }
                : null,
        };
    }

    private static Entry? ResultOf(in Change change, byte[] entry, long nowMs) =>
        change switch
        {
            { Kind: ChangeKind.Put, IsValueImmutable: true } => new BytesValue(
                change.EntryKind,
                change.Value.First,
                change.EndsAtMs,
                EntrySeal.WriteIdOf(entry),
                nowMs
            ).Entry,
            { Kind: ChangeKind.Renew } => change.Basis with { EndsAtMs = change.EndsAtMs },
            _ => null,
        };

    /// <summary>The usual renewal repeats the TTL, and seals nothing.</summary>
    private static (EntryKind Kind, ReadOnlySequence<byte> Value)? ValueToSeal(in Change change, int ttlSeconds) =>
        change switch
        {
            { Kind: ChangeKind.Put } => (change.EntryKind, change.Value),
            { Kind: ChangeKind.Renew, Condition: Condition.SameValue or Condition.Unchanged, Basis.Value: BytesValue value }
                when value != BytesValue.Omitted && NeedsNewStamp(change, ttlSeconds) => (
                change.Basis.Kind,
                new(value.ToMemory())
            ),
            _ => null,
        };

    /// <summary>A large value keeps an outdated TTL. Its state of slack must be right, and changes at most twice.</summary>
    private static bool NeedsNewStamp(in Change renewal, int ttlSeconds) =>
        renewal.Slack != renewal.Basis.Slack
        || renewal.Owners is not null
        || (renewal.Basis.Value.Length <= MaxRewrittenBytes && TtlStamp.Round(ttlSeconds) != renewal.Basis.TtlSeconds);
}
