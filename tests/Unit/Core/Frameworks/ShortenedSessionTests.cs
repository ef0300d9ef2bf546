using System.Text;
using Holdfast.Frameworks;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Tests.Frameworks;

public sealed class ShortenedSessionTests
{
    [Theory]
    [InlineData(""" "passport":{"user":7} """, "7")]
    [InlineData(""" "note":"passport", "passport":{"user":7} """, "7")]
    [InlineData(""" "accountId":"ada", "passport":{} """, "ada")]
    [InlineData(""" "friend":{"passport":{"user":7}} """, null)]
    public void A_large_session_has_the_same_users_as_its_short_form(string members, string? user)
    {
        var json = $$"""{"cookie":{"originalMaxAge":1},"cart":"{{new string('x', 5000)}}",{{members}} }""";
        var value = ValueView.Of(Encoding.UTF8.GetBytes(json).AsMemory());
        var session = SessionRecognizer.Default.Recognize(Key("sess:Zk3vQ8mT1xWc7LpR5nYd0HsB9gJa2EuF"), value)!.Value;
        UserFinder finder = new(["accountId"]);

        var shortened = finder.Shorten(session)!;

        Assert.InRange(shortened.Length, 2, 100);
        Assert.Equal(user, finder.Find(session).SingleOrDefault()?.Id);
        Assert.Equal(finder.Find(session), finder.Find(session.With(shortened)));
    }
}
