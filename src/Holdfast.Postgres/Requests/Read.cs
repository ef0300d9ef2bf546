using System.Security.Cryptography;
using Holdfast.Postgres.Tables;
using Holdfast.Sealing;
using Holdfast.Sessions;

namespace Holdfast.Postgres.Requests;

/// <summary>A request for the entry of one key.</summary>
internal sealed class Read : Request<EntryResult>
{
    private readonly byte[] _digest = new byte[SHA512.HashSizeInBytes];

    public Read(SessionKey key, Waiting waiting)
        : base(waiting, keys: 1, bytes: RowKeys.Length) => RowKey = RowKeys.Of(key, EntrySeal.Of(key.Utf8.Span, _digest));

    public byte[] RowKey { get; }

    /// <summary>Turns its row into the result.</summary>
    public EntryResult Open(ReadOnlySpan<byte> entry, long endsAtMs, long version, long nowMs)
    {
        if (EntryHeader.TryRead(entry, out EntryHeader header) && EntrySeal.ValueLength(entry) is >= 0 and var length)
        {
            byte[] value = GC.AllocateUninitializedArray<byte>(length);
            if (new EntrySeal(_digest).TryDecrypt(entry, value))
            {
                return new EntryResult(StoreStatus.Ok, new RowValue(header.Kind, value, endsAtMs, version, nowMs).Entry);
            }
        }

        return EntryResult.Failed(WriteResult.Permanent("an entry in PostgreSQL is damaged"));
    }
}
