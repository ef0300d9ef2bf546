using System.Text;
using Holdfast.Naming;
using Holdfast.Peers;
using Xunit;

namespace Holdfast.Tests.Naming;

public sealed class SecretPhaseTests
{
    [Theory]
    [InlineData("new old", "old", "Waiting", true)]
    [InlineData("old", "new old", "Agreed", true)]
    [InlineData("new old", "new old", "Agreed", true)]
    [InlineData("new old", "new", "Agreed", true)]
    [InlineData("new new", "new new", "Agreed", true)]
    [InlineData("new", "", "Agreed", false)]
    [InlineData("new", "old", "Disputed", false)]
    [InlineData("new old", "other old", "Disputed", false)]
    public void The_secrets_of_the_peers_decide(string own, string peer, string phase, bool agree)
    {
        Assert.Equal(phase, $"{SecretPhases.Of([RowOf(own), RowOf(peer)])}");
        Assert.Equal(agree, RowOf(own).Settings.Keys.All(setting => RowOf(own).AgreesWith(RowOf(peer), setting)));
    }

    private static InstanceRow RowOf(string secrets)
    {
        string[] settings = [InstanceRow.SecretSetting, InstanceRow.PreviousSecretSetting];
        var digests = secrets.Split(' ').Select(secret => InstanceRow.Digest(Encoding.ASCII.GetBytes(secret)));
        var both = settings.Zip(digests).SelectMany(pair => new[] { pair, (pair.First + InstanceRow.AsText, pair.Second) });
        return new("id", "machine", "address", [], "1", default, both.ToDictionary());
    }
}
