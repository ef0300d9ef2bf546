using Xunit;

namespace Holdfast.Lab.Tests.Cluster;

/// <summary>Flags of a request's header that a node tolerates, and what they bring about.</summary>
public sealed class FrameFlagTests
{
    private const byte Query = 0x07;
    private const byte Tracing = 0x02;
    private const byte CustomPayload = 0x04;
    private const byte Warning = 0x08;
    private const byte UseBeta = 0x10;

    private readonly FrameLab lab = new();

    [Fact]
    public void A_request_for_a_trace_is_refused() => Assert.Equal(
        "Tracing is not part of the lab",
        lab.Ask(lab.Client.Ask(Query, lab.Client.QueryBody("SELECT value FROM s.t"), Tracing), FrameLab.Error).Message);

    [Fact]
    public void A_custom_payload_is_skipped_and_the_other_flags_are_ignored()
    {
        var body = lab.Client.QueryBody("SELECT value FROM s.t WHERE key = 'a'");
        byte[] payload = [0, 1, 0, 1, (byte)'k', 0, 0, 0, 2, 0xAB, 0xCD];
        var plain = lab.Ask(lab.Client, lab.Client.Ask(Query, body), FrameLab.Result);
        var other = lab.Ask(lab.Client, lab.Client.Ask(Query, [.. payload, .. body], CustomPayload), FrameLab.Result);
        Assert.Equal(plain.Body, other.Body);
        other = lab.Ask(lab.Client, lab.Client.Ask(Query, body, Warning | UseBeta), FrameLab.Result);
        Assert.Equal((0, Convert.ToHexString(plain.Body)), (other.Flags, Convert.ToHexString(other.Body)));
    }
}
