using Holdfast.Cli;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class OptionalArgumentTests
{
    [Theory]
    [InlineData("--prefix=sess:", false)]
    [InlineData("--starting-with=sess:", true)]
    [InlineData("connect.sid=s%3Aabc", true)]
    [InlineData("--Wk3vQ8mT1x=", true)]
    public void An_unknown_option_is_not_taken_for_a_key(string word, bool isValid) =>
        Assert.Equal(isValid, CommandTree.Create(new()).Parse(["sessions", "end", word]).Errors.Count == 0);
}
