using Xunit;

namespace Holdfast.Storage.Sealing.Tests;

public sealed class TtlStampTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(1_440, 1_440)]
    [InlineData(7_199, 7_200)]
    [InlineData(1_209_600, 1_209_600)]
    [InlineData(31_536_000, 31_536_000)]
    [InlineData(int.MaxValue, 0)]
    public void A_stamp_keeps_the_usual_TTLs_and_the_first_nine_bytes(int written, int read)
    {
        byte[] nonce = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12];
        Assert.Equal(0, TtlStamp.Read(nonce));

        TtlStamp.Write(written, nonce);

        Assert.Equal(read, TtlStamp.Read(nonce));
        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 9], nonce[..9]);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1_440, 1_440)]
    [InlineData(31_536_000, 31_536_000)]
    [InlineData(int.MaxValue, 0)]
    public void A_stamp_keeps_each_state_of_slack_with_any_TTL(int written, int read) =>
        Assert.All(Enum.GetValues<SlackState>(), slack =>
        {
            var nonce = new byte[12];
            Assert.Equal(SlackState.None, TtlStamp.ReadSlack(nonce));

            TtlStamp.Write(written, nonce, slack);

            Assert.Equal((read, slack), (TtlStamp.Read(nonce), TtlStamp.ReadSlack(nonce)));
        });
}
