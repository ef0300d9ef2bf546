using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class UnitEnvironmentTests
{
    [Theory]
    [InlineData("A=one two  \n", "one two")]
    [InlineData("  A = one\r\n", "one")]
    [InlineData("A=first\nA=second", "second")]
    [InlineData("A='it is \\ \"so\" '", "it is \\ \"so\" ")]
    [InlineData("A=\"a \\\"b\\\" \\$c \\d\"", "a \"b\" $c \\d")]
    [InlineData("A=it's", "it's")]
    [InlineData("A=one\\\ntwo", "onetwo")]
    [InlineData("A=one # no comment", "one # no comment")]
    [InlineData("A=\nB=other", "")]
    [InlineData("B='one\nA=inside'", null)]
    [InlineData("# A=one\n; A=two\nexport A=three", null)]
    public void A_file_is_read_as_systemd_reads_it(string text, string? value) =>
        Assert.Equal(value, UnitEnvironment.Parse(text).GetValueOrDefault("A"));

    [Theory]
    [InlineData("/etc/holdfast/holdfast.yaml", "environment")]
    [InlineData("/etc/holdfast/../holdfast/proxy.yaml", "proxy-environment")]
    [InlineData("/etc/holdfast/other.yaml", null)]
    [InlineData("/srv/holdfast.yaml", null)]
    public void Only_the_files_of_the_shipped_units_have_one(string configuration, string? name) =>
        Assert.Equal(name, Path.GetFileName(UnitEnvironment.FileFor(configuration)));
}
