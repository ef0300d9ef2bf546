using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.FirstSteps;

/// <summary>Types the lines of the README's first screen into a shell, and compares what they print. Only the port differs.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed partial class ReadmeTourTests
{
    private const string Program = "dotnet run --project src/Holdfast -c Release --";

    [Fact]
    public async Task A_logout_holds_without_an_option_and_a_value_survives_a_kill()
    {
        ForeignProgram.SkipUnlessInstalled("/usr/bin/redis-cli");
        var readme = await File.ReadAllTextAsync(RepositoryRoot.Combine("README.md"));
        string[] blocks = [.. ConsoleBlock().Matches(readme).Select(block => block.Groups[1].Value)];
        Assert.Equal(3, blocks.Length);
        Assert.EndsWith("\n(nil)\n", blocks[0], StringComparison.Ordinal);
        Assert.Contains($"\n{Program} serve --redis 6400\n", readme, StringComparison.Ordinal);
        using TemporaryFolder folder = new();

        await using var first = Serve(folder.Path);
        await TypeAsync(blocks[0] + blocks[1], first, folder.Path);
        Assert.Equal(128 + 9, await first.ExitAsync());

        await using var second = Serve(folder.Path);
        await TypeAsync(blocks[2], second, folder.Path);
    }

    private static Testing.HoldfastProcess Serve(string folder) =>
        Testing.HoldfastProcess.Start(folder, ["serve", "--port", "0", "--redis", "0"], Settings(folder));

    private static (string, string)[] Settings(string folder) =>
        [("HOLDFAST__ADMIN__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__SOCKET", Path.Combine(folder, "admin.sock"))];

    private static async Task TypeAsync(string block, Testing.HoldfastProcess server, string folder)
    {
        await server.ServingAsync();
        foreach (Match step in Step().Matches(block))
        {
            var printed = await RunInShellAsync(step.Groups["command"].Value, server.Redis!.Port, folder);

            Assert.Equal(step.Groups["output"].Value.Trim(), printed.Trim());
        }
    }

    /// <summary>With <c>--no-raw</c>, redis-cli prints as it does on a terminal.</summary>
    private static async Task<string> RunInShellAsync(string command, int port, string folder)
    {
        var line = command.Replace("redis-cli -p 6400", $"redis-cli --no-raw -p {port}", StringComparison.Ordinal);
        return (await ForeignProgram.RunAsync(folder, "bash", "-c", line)).Printed;
    }

    [GeneratedRegex("```console\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex ConsoleBlock();

    [GeneratedRegex(@"^\$ (?<command>.+)\n(?<output>(?:[^$].*\n)*)", RegexOptions.Multiline)]
    private static partial Regex Step();
}
