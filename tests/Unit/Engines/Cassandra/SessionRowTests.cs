using System.Buffers;
using Holdfast.Engines.Cassandra.Cql;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

/// <summary>The value of a session stays in the received frame until the caller copies it.</summary>
public sealed class SessionRowTests
{
    [Fact]
    public void A_value_is_copied_once_when_the_caller_asks_for_it()
    {
        byte[] frame = [1, 2, 3, 4];
        FrameRows rows = new(frame);
        Destination destination = new();
        using (CassandraSessionValue value = new(rows))
        {
            frame[0] = 9; // an earlier copy would not have it
            Assert.Equal((4, 60), (value.Length, value.TtlSecondsLeft));
            value.CopyTo(destination);
            Assert.False(rows.IsGivenBack);
        }

        Assert.Equal([9, 2, 3, 4], destination.Written);
        Assert.Equal(1, destination.Times);
        Assert.True(rows.IsGivenBack);
    }

    /// <summary>The memory of a disposed value may contain another session.</summary>
    [Fact]
    public void A_disposed_value_cannot_be_read()
    {
        CassandraSessionValue value = new(new FrameRows([1]));
        value.Dispose();
        value.Dispose();

        Assert.Throws<ObjectDisposedException>(() => value.CopyTo(new Destination()));
    }

    private sealed class FrameRows(byte[] frame) : CqlRows
    {
        public bool IsGivenBack { get; private set; }

        public override int Count => 1;

        public override bool Read() => true;

        public override ReadOnlySpan<byte> Column(int index) => index == 0 ? frame : [0, 0, 0, 60];

        public override bool IsNull(int index) => false;

        protected override void Dispose(bool disposing) => IsGivenBack = true;
    }

    private sealed class Destination : IBufferWriter<byte>
    {
        private readonly byte[] _bytes = new byte[16];
        private int _length;

        public int Times { get; private set; }

        public byte[] Written => _bytes[.._length];

        public void Advance(int count)
        {
            _length += count;
            Times++;
        }

        public Memory<byte> GetMemory(int sizeHint = 0) => _bytes.AsMemory(_length);

        public Span<byte> GetSpan(int sizeHint = 0) => _bytes.AsSpan(_length);
    }
}
