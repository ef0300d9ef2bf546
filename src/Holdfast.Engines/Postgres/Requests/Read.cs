using System.Security.Cryptography;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>A request for the entries of some keys. One statement reads all entries from one snapshot.</summary>
internal sealed class Read : PostgresRequest<Snapshot>
{
    private static readonly WriteResult s_damaged = WriteResult.Damaged("an entry in PostgreSQL is damaged");
    private static readonly WriteResult s_locked = WriteResult.Damaged(ValueSecrets.Locked);

    private readonly byte[] _digests;
    private readonly IdSeal? _ids;
    private readonly ValueSecrets? _secrets;

    /// <summary>Copies, because a row can arrive while the caller gives up, and reuses its memory. Empty without any secret.</summary>
    private readonly SessionKey[] _keys;
    private readonly WantsValue _wantsValue;
    private readonly Entry?[] _entries;
    private ExpiredEntry?[]? _expired;
    private int _found;

    public Read(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        Waiting waiting,
        IdSeal? ids = null,
        ValueSecrets? secrets = null
    )
        : base(waiting, keys.Count, bytes: (long)keys.Count * Tables.RowKeys.Length)
    {
        (_digests, _wantsValue, _entries) = (new byte[keys.Count * SHA512.HashSizeInBytes], wantsValue, new Entry?[keys.Count]);
        (_ids, _secrets) = (ids, secrets);
        _keys = ids is null && secrets?.IsEmpty is not false ? [] : [.. keys.Select(key => new SessionKey(key.Utf8.ToArray()))];
        RowKeys = new byte[keys.Count][];
        for (int index = 0; index < keys.Count; index++)
        {
            RowKeys[index] = Tables.RowKeys.Of(keys[index], EntrySeal.Of(keys[index].Utf8.Span, DigestAt(index)));
        }
    }

    private Read(Read original, WantsValue wantsValue)
        : base(original.Waiting, original.Keys, original.Bytes)
    {
        (_digests, _wantsValue, _entries) = (original._digests, wantsValue, new Entry?[original.Keys]);
        (_ids, _secrets, _keys, RowKeys) = (original._ids, original._secrets, original._keys, original.RowKeys);
    }

    public byte[][] RowKeys { get; }

    /// <inheritdoc cref="Entry.MayBeLost"/>
    public bool MayBeLost { get; set; }

    /// <summary>The same request, with a result of its own.</summary>
    public Read Copy(bool withValues) => new(this, withValues ? _wantsValue : static (_, _) => false);

    /// <summary>Call this before each statement. The rows of one that has failed are those of another moment.</summary>
    public void Restart()
    {
        if (!Task.IsCompleted)
        {
            Array.Clear(_entries);
            (_found, _expired) = (0, null);
        }
    }

    /// <summary>Takes the row of a key. The last one completes the request, without a wait for the rest of the batch.</summary>
    public void Accept(int index, ReadOnlySpan<byte> entry, long endsAtMs, long version, long nowMs)
    {
        if (Task.IsCompleted)
        {
            return;
        }

        if (endsAtMs != 0 && endsAtMs <= nowMs)
        {
            int ttlSeconds = EntryHeader.TryRead(entry, out EntryHeader header) ? header.TtlSecondsIn(entry) : 0;
            (_expired ??= new ExpiredEntry?[_entries.Length])[index] = new(
                endsAtMs == Sweeper.StubEndMs ? version : endsAtMs,
                ttlSeconds
            );
            return;
        }

        _entries[index] = Open(index, entry, endsAtMs, version, nowMs);
        if (_entries[index] is null)
        {
            Complete(
                EntryHeader.TryRead(entry, out EntryHeader header) && _secrets?.Lacks(header.SecretMark) is true
                    ? s_locked
                    : s_damaged
            );
        }
        else if (++_found == _entries.Length)
        {
            Complete(WriteResult.Ok);
        }
    }

    /// <summary>Only a statement that has ended well shows that the other keys are missing.</summary>
    public void Complete(WriteResult result) =>
        TrySetResult(
            result.Status == StoreStatus.Ok
                ? new(result, _entries) { Expired = _expired }
                : Snapshot.Failed(result with { Status = StoreStatus.Unavailable })
        );

    private Span<byte> DigestAt(int index) => _digests.AsSpan(index * SHA512.HashSizeInBytes, SHA512.HashSizeInBytes);

    /// <summary>Returns null for a damaged row.</summary>
    private Entry? Open(int index, ReadOnlySpan<byte> entry, long endsAtMs, long version, long nowMs)
    {
        if (!EntryHeader.TryRead(entry, out EntryHeader header) || EntrySeal.ValueLength(entry) is not (>= 0 and var length))
        {
            return null;
        }

        _ids?.NoteRead(_keys[index], DigestAt(index), entry[header.SealedId]);
        EntrySeal seal = new(DigestAt(index)) { Secrets = _secrets };
        header = header.WithStampOf(entry);
        Entry found = new(header.Kind, BytesValue.Omitted, endsAtMs, version)
        {
            TtlSeconds = header.TtlSeconds,
            Slack = header.Slack,
            MayBeLost = MayBeLost,
            HasSecret = header.SecretMark != 0,
            Owners = header.Owners,
        };
        byte[]? value = _wantsValue(index, length) ? GC.AllocateUninitializedArray<byte>(length) : null;
        if (value is not null && !seal.TryDecrypt(entry, value))
        {
            return null;
        }

        _ = _keys.Length > 0 && seal.NoteRead(_keys[index], header, value is null ? null : (ReadOnlyMemory<byte>?)value);
        return value is null ? found : found with { Value = new BytesValue(header.Kind, value, endsAtMs, version, nowMs) };
    }
}
