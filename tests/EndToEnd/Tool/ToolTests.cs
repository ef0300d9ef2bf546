using System.IO.Compression;
using System.Net;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.Tool;

/// <summary>Packs and installs the .NET tool as docs/connect/dotnet.md says.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
[Collection(PackedClone.Collection)]
public sealed partial class ToolTests(PackedClone clone) : IDisposable
{
    private readonly NewUser _user = new();

    public void Dispose() => _user.Dispose();

    [Fact]
    public async Task Packing_gives_no_warning_and_changes_no_lock_file()
    {
        Assert.DoesNotMatch(@"warning [A-Z]+\d+", clone.PackOutput);
        Assert.Equal("", await clone.RunAsync("git", "status", "--porcelain", "--", "src"));
    }

    [Theory]
    [InlineData("linux-x64", "librocksdb.so", "libsodium.so")]
    [InlineData("linux-arm64", "librocksdb.so", "libsodium.so")]
    [InlineData("osx-x64", "librocksdb.dylib", "libsodium.dylib")]
    [InlineData("osx-arm64", "librocksdb.dylib", "libsodium.dylib")]
    [InlineData("win-x64", "rocksdb.dll", "libsodium.dll")]
    public void A_platform_has_the_program_and_only_its_own_libraries(string platform, string rocksDb, string sodium)
    {
        using ZipArchive package = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(clone.Artifacts, $"Holdfast.{platform}.*")));
        string built = clone.Combine("src/Holdfast/bin/Release/net11.0");

        var libraries = package.Entries.Select(entry => entry.Name).Where(name => NativeLibrary().IsMatch(name));
        Assert.Equivalent(new[] { rocksDb, sodium }, libraries, strict: true);
        AssertSame($"{built}/runtimes/{platform}/native/{rocksDb}", package);
        AssertSame($"{built}/runtimes/{platform}/native/{sodium}", package);
        Assert.Equal(
            (Describe(File.ReadAllBytes($"{built}/holdfast.dll")).Build, platform == RuntimeInformation.RuntimeIdentifier),
            Describe(Read("holdfast.dll", package))
        );
        AssertSame(clone.Combine("src/Holdfast/PACKAGE.md"), package);
    }

    [Fact]
    public async Task The_installed_tool_serves_a_session()
    {
        string tools = _user.Combine("tools");
        await _user.RunAsync("dotnet", ["tool", "install", "--tool-path", tools, "Holdfast", "--source", clone.Artifacts]);

        Assert.Single(Directory.GetFiles(tools, "*rocksdb*", SearchOption.AllDirectories));
        await ServeSessionAsync(Path.Combine(tools, "holdfast"));
    }

    [Fact]
    public async Task Dnx_serves_a_session()
    {
        await ServeSessionAsync(Path.Combine(NewUser.Dotnet, "dnx"), "Holdfast", "--source", clone.Artifacts, "--yes", "--");

        Assert.Single(Directory.GetFiles(_user.Combine("packages"), "*rocksdb*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task The_nuget_config_of_the_manual_takes_a_local_tool_from_the_clone()
    {
        string manual = await File.ReadAllTextAsync(RepositoryRoot.Combine("docs/connect/dotnet.md"));
        string config = XmlBlock()
            .Match(manual)
            .Groups[1]
            .Value.Replace("../holdfast/artifacts", clone.Artifacts, StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(_user.Folder, "nuget.config"), config);

        await _user.RunAsync("dotnet", ["new", "tool-manifest"]);
        await _user.RunAsync("dotnet", ["tool", "install", "Holdfast"]);

        await ServeSessionAsync("dotnet", "tool", "run", "holdfast", "--");
    }

    /// <summary>Shows that the other tests have a foreign package to avoid.</summary>
    [Fact]
    public async Task With_add_source_the_foreign_package_wins()
    {
        using ForeignProgram dnx = _user.Start(
            "dotnet",
            ["dnx", "Holdfast", "--add-source", clone.Artifacts, "--yes", "--", "--version"]
        );

        Assert.NotEqual(0, await dnx.ExitCodeAsync(CancellationToken.None));
        Assert.Contains("DotnetToolSettings.xml", dnx.Printed, StringComparison.Ordinal); // which that package lacks
    }

    private static void AssertSame(string file, ZipArchive package) =>
        Assert.True(
            File.ReadAllBytes(file).AsSpan().SequenceEqual(Read(Path.GetFileName(file), package)),
            $"The package has another {file}"
        );

    private static byte[] Read(string name, ZipArchive package)
    {
        using Stream packed = Assert.Single(package.Entries, entry => entry.Name == name).Open();
        using MemoryStream bytes = new();
        packed.CopyTo(bytes);
        return bytes.ToArray();
    }

    private static (Guid Build, bool IsPrecompiled) Describe(byte[] assembly)
    {
        using PEReader image = new(new MemoryStream(assembly));
        var metadata = image.GetMetadataReader();
        return (
            metadata.GetGuid(metadata.GetModuleDefinition().Mvid),
            image.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0
        );
    }

    private async Task ServeSessionAsync(string program, params string[] prefix)
    {
        Assert.Contains(clone.Commit, await _user.RunAsync(program, [.. prefix, "--version"]), StringComparison.Ordinal);

        using ForeignProgram server = _user.Start(
            program,
            [.. prefix, "serve", "--port", "0"],
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        await Eventually.TrueAsync(() => server.HasExited || Address().IsMatch(server.Printed), "the address of the tool");
        Assert.False(server.HasExited, server.Printed);

        Uri session = new($"{Address().Match(server.Printed).Value}greeting");
        using HttpClient http = new();
        using HttpResponseMessage stored = await http.PostAsync(session, new StringContent("hello"));
        Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
        Assert.Equal("hello", await http.GetStringAsync(session));
        Assert.True(Directory.Exists(Path.Combine(_user.Folder, "holdfast-data")));
    }

    [GeneratedRegex(@"http://[\d.:]+/sessions/v1/")]
    private static partial Regex Address();

    [GeneratedRegex(@"rocksdb|sodium|\.(so|dylib|a)$")]
    private static partial Regex NativeLibrary();

    [GeneratedRegex(@"^```xml\n(<configuration>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex XmlBlock();
}
