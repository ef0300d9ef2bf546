using System.Buffers;

namespace Holdfast.Storage;

/// <summary>The value of an entry, in memory that only the garbage collector takes back.</summary>
/// <param name="bytes">Must not change any more.</param>
/// <param name="endsAtMs">0 for never.</param>
/// <param name="nowMs">The time of the read, by the store's clock.</param>
public class BytesValue(EntryKind kind, ReadOnlyMemory<byte> bytes, long endsAtMs, long version, long nowMs) : SessionValue
{
    /// <summary>Stands for a value that a <see cref="Snapshot"/> has left out.</summary>
    public static SessionValue Omitted { get; } = new BytesValue(default, default, 0, 0, 0);

    public override int Length => bytes.Length;

    public override int TtlSecondsLeft => SessionTtl.Until(endsAtMs, nowMs).Seconds;

    public override Entry Entry => new(kind, this, endsAtMs, version);

    public override void CopyTo(IBufferWriter<byte> destination) => destination.Write(bytes.Span);

    public override ReadOnlyMemory<byte> ToMemory() => bytes;

    public override bool TryPeek(out ReadOnlySpan<byte> value)
    {
        value = ToMemory().Span;
        return true;
    }
}
