using Holdfast.Cli;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class KaskCommandLineTests
{
    [Theory]
    [InlineData("--config a.yaml", "a.yaml")]
    [InlineData("-config a.yaml", "a.yaml")]
    [InlineData("--config=a=b.yaml", "a=b.yaml")]
    [InlineData("-config=a.yaml", "a.yaml")]
    [InlineData("--config", null)]
    [InlineData("--config=", null)]
    [InlineData("serve --config a.yaml", null)]
    [InlineData("--config a.yaml status", null)]
    [InlineData("--help", null)]
    public void Only_a_file_without_a_command_is_Kasks_command_line(string line, string? file) =>
        Assert.Equal(file, KaskCommandLine.FindFile(line.Split(' ')));
}
