using Aspire.Hosting;
using Xunit;

namespace Holdfast.Aspire.Tests;

public sealed class ProgramSearchTests : IDisposable
{
    private const string Manifest = """{ "version": 1, "isRoot": true, "tools": { "holdfast": { "commands": ["holdfast"] } } }""";

    private readonly TemporaryFolder _folder = new();
    private readonly ProgramSearch _search;

    public ProgramSearchTests()
    {
        Write("dotnet-tools.json", """{ "isRoot": true }"""); // hides the manifests of this machine
        string path = string.Join(Path.PathSeparator, _folder.Combine("first"), "", _folder.Combine("second"));
        _search = new ProgramSearch(_folder.Combine("shop/host"), path, _folder.Combine("global"));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("shop/host/dotnet-tools.json")]
    [InlineData("shop/dotnet-tools.json")]
    [InlineData("shop/.config/dotnet-tools.json")]
    public void A_local_tool_comes_before_the_PATH(string manifest)
    {
        Write("first/holdfast");
        Write(manifest, Manifest);

        ProgramCommand command = _search.FindInstalled();

        Assert.Equal("dotnet tool run holdfast --", $"{command.Program} {string.Join(' ', command.Arguments)}");
    }

    [Theory]
    [InlineData("true", false)]
    [InlineData("false", true)]
    public void Only_a_root_manifest_hides_those_above_it(string isRoot, bool isFound)
    {
        string global = Write("global/holdfast");
        Write("shop/dotnet-tools.json", Manifest);
        Write("shop/host/dotnet-tools.json", $$"""{ "isRoot": {{isRoot}}, "tools": { "ef": { "commands": ["dotnet-ef"] } } }""");

        Assert.Equal(isFound ? "dotnet" : global, _search.FindInstalled().Program);
    }

    [Fact]
    public void The_PATH_comes_before_the_global_tool()
    {
        Write("global/holdfast");

        Assert.Equal(Write("second/holdfast"), _search.FindInstalled().Program);
    }

    [Fact]
    public void The_global_tool_need_not_be_on_the_PATH() =>
        Assert.Equal(Write("global/holdfast"), _search.FindInstalled().Program);

    [Fact]
    public void Without_a_program_the_error_says_how_to_install_it()
    {
        string error = Assert.Throws<DistributedApplicationException>(_search.FindInstalled).Message;

        Assert.Contains(_search.GlobalTools, error, StringComparison.Ordinal);
        Assert.Contains("dotnet tool install --global Holdfast --source artifacts", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{ "tools": [] }""")]
    public void A_broken_manifest_is_named(string text)
    {
        string manifest = Write("shop/dotnet-tools.json", text);

        string error = Assert.Throws<DistributedApplicationException>(_search.FindInstalled).Message;

        Assert.Contains(manifest, error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_given_path_starts_at_the_app_host() =>
        Assert.Equal(Write("shop/tools/holdfast"), _search.FindAt("../tools/holdfast").Program);

    [Fact]
    public void A_wrong_path_does_not_fall_back_to_the_installed_tool()
    {
        Write("global/holdfast");

        string error = Assert.Throws<DistributedApplicationException>(() => _search.FindAt("holdfast")).Message;

        Assert.Contains(_folder.Combine("shop/host/holdfast"), error, StringComparison.Ordinal);
    }

    private string Write(string name, string text = "")
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder.Combine(name))!);
        return _folder.Write(name, text);
    }
}
