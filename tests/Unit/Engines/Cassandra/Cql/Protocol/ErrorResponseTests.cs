using Holdfast.Engines.Cassandra.Cql.Protocol;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Protocol;

/// <summary>The errors of both versions, from bytes written down by hand (section 9 of the specifications).</summary>
public sealed class ErrorResponseTests
{
    private const string No = "0002 6E6F"; // no

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void An_error_has_its_code_and_its_text(int version)
    {
        foreach (ErrorCode code in (ErrorCode[])[ErrorCode.ServerError, ErrorCode.ProtocolError, ErrorCode.Overloaded, ErrorCode.Invalid, (ErrorCode)0x4242])
        {
            Assert.Equal(new ErrorResponse(code, "no"), Read(version, $"{(int)code:X8}{No}"));
        }
    }

    /// <summary>All have a consistency level first. Only Unavailable has the required replicas before the others.</summary>
    [Theory]
    [InlineData(4, 0x1000, "0006 00000002 00000001")]
    [InlineData(5, 0x1000, "0006 00000002 00000001")]
    [InlineData(4, 0x1100, "0007 00000001 00000002 0006 53494D504C45")]
    [InlineData(5, 0x1100, "0008 00000001 00000002 0003 434153 0007")]
    [InlineData(4, 0x1200, "0004 00000001 00000002 00")]
    [InlineData(5, 0x1200, "0004 00000001 00000002 01")]
    [InlineData(4, 0x1300, "0006 00000001 00000002 00000003 01")]
    [InlineData(5, 0x1300, "0006 00000001 00000002 00000002 04 0A000001 0001 10 20010DB8000000000000000000000005 0003 00")]
    [InlineData(4, 0x1500, "000A 00000001 00000002 00000001 0005 4241544348")]
    [InlineData(5, 0x1500, "000A 00000001 00000002 00000001 04 0A000002 0000 0006 53494D504C45")]
    public void Errors_about_replicas_have_their_counts(int version, int code, string fields) => Assert.Equal(
        new ErrorResponse((ErrorCode)code, "no", Required: 2, Alive: 1), Read(version, $"{code:X8}{No}{fields}"));

    /// <summary>Later versions of the protocol may append fields.</summary>
    [Fact]
    public void Additional_fields_are_ignored() => Assert.Equal(
        new ErrorResponse(ErrorCode.Unavailable, "no", Required: 1), Read(5, "00001000" + No + "0001 00000001 00000000 DEADBEEF"));

    /// <summary>Every body cut short at every byte.</summary>
    [Theory]
    [InlineData(4, "00001000" + No + "0006 00000002 00000001")]
    [InlineData(5, "00001300" + No + "0006 00000001 00000002")]
    [InlineData(5, "00002500" + No)]
    public void Half_an_error_is_a_protocol_error(int version, string body)
    {
        byte[] whole = Bytes.Hex(body);
        _ = Read(version, body);
        for (int length = 0; length < whole.Length; length++)
        {
            Assert.Throws<ProtocolException>(() => Read(version, Convert.ToHexString(whole.AsSpan(0, length))));
        }
    }

    private static ErrorResponse Read(int version, string hex)
    {
        byte[] body = Bytes.Hex(hex);
        EnvelopeReader reader = new(1 << 20);
        byte[] envelope = [(byte)(0x80 | version), 0, 0, 1, 0, 0, 0, 0, (byte)body.Length, .. body];
        envelope.CopyTo(reader.GetMemory());
        reader.Advance(envelope.Length);
        Assert.True(reader.TryRead(out Envelope read));
        return ErrorResponse.Read(read);
    }
}
