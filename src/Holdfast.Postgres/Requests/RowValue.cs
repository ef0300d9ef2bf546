using System.Buffers;
using Holdfast.Sessions;

namespace Holdfast.Postgres.Requests;

/// <summary>A decrypted value, with what a renewal must know of its row.</summary>
internal sealed class RowValue(EntryKind kind, byte[] value, long endsAtMs, long version, long nowMs) : SessionValue
{
    public Entry Entry => new(kind, this, endsAtMs, version);

    public override int Length => value.Length;

    public override int TtlSecondsLeft => SessionTtl.Until(endsAtMs, nowMs).Seconds;

    public override void CopyTo(IBufferWriter<byte> destination) => destination.Write(value);

    public override ReadOnlyMemory<byte> ToMemory() => value;

    protected override void Dispose(bool disposing)
    {
        // The garbage collector takes the array.
    }
}
