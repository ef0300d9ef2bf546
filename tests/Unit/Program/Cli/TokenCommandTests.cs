using System.Text;
using Holdfast.Access;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class TokenCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task It_prints_a_new_token_and_its_line()
    {
        var (exitCode, output, _) = await HoldfastProcess.RunAsync(_folder.Path, ["token", "wiki", "--rights", "read,write", "--prefix", "enwiki:", "--prefix", "dewiki:"]);
        var other = await HoldfastProcess.RunAsync(_folder.Path, ["token", "wiki", "--rights", "read"]);

        Assert.Equal(0, exitCode);
        var lines = output.TrimEnd().Split('\n');
        var caller = AccessList.Parse(lines[1..], []).Find(AccessList.CredentialOf(Encoding.ASCII.GetBytes(lines[0])))!;
        Assert.Equal(("wiki", Rights.Read | Rights.Write), (caller.Name, caller.Rights));
        Assert.Equal(["enwiki:", "dewiki:"], caller.Prefixes.Select(Encoding.ASCII.GetString));
        Assert.NotEqual(lines[0], other.Output.Split('\n')[0]);
    }

    [Fact]
    public async Task It_gives_the_rights_to_list_and_to_flush()
    {
        var (exitCode, output, _) = await HoldfastProcess.RunAsync(_folder.Path, ["token", "admin", "--rights", "list,flush"]);

        Assert.Equal(0, exitCode);
        var lines = output.TrimEnd().Split('\n');
        var caller = AccessList.Parse(lines[1..], []).Find(AccessList.CredentialOf(Encoding.ASCII.GetBytes(lines[0])))!;
        Assert.Equal(Rights.List | Rights.Flush, caller.Rights);
    }

    [Fact]
    public async Task With_a_file_it_adds_the_hash_and_prints_only_the_token()
    {
        var (exitCode, output, _) =
            await HoldfastProcess.RunAsync(_folder.Path, ["token", "wiki", "--rights", "read", "--add-to", "access"]);

        Assert.Equal(0, exitCode);
        Assert.Equal(
            [AccessList.Format("wiki", Encoding.ASCII.GetBytes(output.TrimEnd()), "read", []), ""],
            File.ReadAllText(_folder.Combine("access")).Split('\n').SkipWhile(line => line.StartsWith('#')));
        Assert.True(File.GetUnixFileMode(_folder.Combine("access")).HasFlag(UnixFileMode.OtherRead));
    }

    [Fact]
    public async Task The_error_for_its_redirected_output_says_what_happened()
    {
        var (_, output, _) = await HoldfastProcess.RunAsync(_folder.Path, ["token", "wiki", "--rights", "read"]);

        Assert.Null(AccessFile.Read(_folder.Write("access", output), out var errors));
        Assert.Matches(":1: this is a secret token.*--add-to", Assert.Single(errors));
        Assert.DoesNotContain(output.Split('\n')[0], errors[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("wiki", "read * #", "a space")]
    [InlineData("wiki", "all", "the rights")]
    [InlineData("wi:ki", "read", "the name")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task It_prints_no_line_that_the_server_refuses(string name, string rights, string expected)
    {
        var (exitCode, output, error) = await HoldfastProcess.RunAsync(_folder.Path, ["token", name, "--rights", rights]);

        Assert.Equal((1, ""), (exitCode, output));
        Assert.Contains(expected, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_prefix_with_a_comma_is_refused_because_it_would_become_two_prefixes()
    {
        var (exitCode, output, error) = await HoldfastProcess.RunAsync(_folder.Path, ["token", "wiki", "--rights", "read", "--prefix", "a,b"]);

        Assert.NotEqual(0, exitCode);
        Assert.DoesNotContain("sha256:", output, StringComparison.Ordinal);
        Assert.Contains("comma", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("config", "check", "f.yaml")]
    [InlineData("serve", "--config", "f.yaml")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Errors_of_the_access_file_are_errors_of_the_configuration(params string[] command)
    {
        _folder.Write("f.yaml", "access: {file: access}\nlisten_port: 0\nadmin: {listen_port: 0}\n");
        _folder.Write("access", "wiki\nwiki cert:wiki all *\n");

        var (exitCode, _, error) = await HoldfastProcess.RunAsync(_folder.Path, command);

        Assert.Equal(78, exitCode);
        Assert.Contains("access:1: ", error, StringComparison.Ordinal);
        Assert.Contains("access:2: ", error, StringComparison.Ordinal);
    }
}
