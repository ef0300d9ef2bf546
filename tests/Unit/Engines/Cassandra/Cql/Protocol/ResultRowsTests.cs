using Holdfast.Engines.Cassandra.Cql.Protocol;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Protocol;

public sealed class ResultRowsTests
{
    /// <summary>Two rows of two values without metadata: 010203 and null, then 04 and 05.</summary>
    private const string Rows =
        "08 00000025 00000002 00000004 00000002 00000002 00000003 010203 FFFFFFFF 00000001 04 00000001 05";

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void Rows_stay_as_they_are_until_they_are_disposed_of(int version)
    {
        EnvelopeReader reader = new(1 << 20);
        using CqlRows rows = Receive(reader, version, Rows)!;
        for (int i = 0; i < 10_000; i++)
        {
            _ = Receive(reader, version, "08 00000014 00000001 FFFFFFFF FFFFFFFF FFFFFFFF FFFFFFFF");
        }

        reader.Close();
        Assert.Equal(2, rows.Count);
        Assert.True(rows.Read());
        Assert.Equal(Bytes.Hex("010203"), rows.Column(0).ToArray());
        Assert.True(rows.IsNull(1));
        Assert.True(rows.Read());
        Assert.Equal(Bytes.Hex("04"), rows.Column(0).ToArray());
        Assert.Equal(Bytes.Hex("05"), rows.Column(1).ToArray());
        Assert.False(rows.Read());
    }

    /// <summary>Otherwise a bug in a caller could read the session of another user.</summary>
    [Fact]
    public void Rows_cannot_be_read_after_they_are_disposed_of()
    {
        CqlRows rows = Receive(new EnvelopeReader(1 << 20), 4, Rows)!;
        Assert.True(rows.Read());
        rows.Dispose();
        rows.Dispose();

        Assert.Throws<ObjectDisposedException>(() => rows.Column(0).Length);
    }

    private static CqlRows? Receive(EnvelopeReader reader, int version, string response)
    {
        byte[] bytes = [(byte)(0x80 | version), 0, 0, 1, .. Bytes.Hex(response)];
        bytes.CopyTo(reader.GetMemory());
        reader.Advance(bytes.Length);
        Assert.True(reader.TryRead(out Envelope envelope));
        return ResponseReader.ReadResult(envelope, null);
    }
}
