using System.Buffers;
using Holdfast.Sessions;

namespace Holdfast.Move.Old;

/// <summary>A value that is served straight from the old store.</summary>
internal sealed class FetchedValue(ReadOnlyMemory<byte> bytes, int secondsLeft) : SessionValue
{
    public override int Length => bytes.Length;

    public override int TtlSecondsLeft => secondsLeft;

    public override void CopyTo(IBufferWriter<byte> destination) => destination.Write(bytes.Span);

    public override ReadOnlyMemory<byte> ToMemory() => bytes;

    protected override void Dispose(bool disposing) { }
}
