using System.IO.Compression;
using System.Runtime.InteropServices;
using Xunit;

namespace Holdfast.Acceptance.Tool;

/// <summary>
/// A user with an empty home and NuGet cache, which are gone after the test. A folder stands in for nuget.org, where somebody else
/// has published a newer package with the name Holdfast.
/// </summary>
internal sealed class NewUser : IDisposable
{
    private const string ForeignVersion = "999.0.0";

    private readonly TemporaryFolder _home = new();

    public NewUser()
    {
        Folder = Directory.CreateDirectory(Combine("shop")).FullName;
        string feed = Directory.CreateDirectory(Combine("feed")).FullName;
        WriteForeignPackage(feed);
        Directory.CreateDirectory(Combine(".nuget/NuGet"));
        _home.Write(
            ".nuget/NuGet/NuGet.Config",
            $"""<configuration><packageSources><clear /><add key="nuget.org" value="{feed}" /></packageSources></configuration>"""
        );
    }

    /// <summary>The installation of .NET, with 'dotnet' and 'dnx'.</summary>
    public static string Dotnet { get; } = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));

    /// <summary>Where the commands run.</summary>
    public string Folder { get; set; }

    public string Combine(string name) => _home.Combine(name);

    public ForeignProgram Start(string program, string[] arguments, params (string, string)[] environment) =>
        ForeignProgram.Start(
            Folder,
            program,
            arguments,
            [
                ("HOME", _home.Path),
                ("TMPDIR", _home.Path),
                ("XDG_DATA_HOME", Combine("share")),
                ("DOTNET_ROOT", Dotnet),
                ("DOTNET_CLI_HOME", _home.Path),
                ("DOTNET_ADD_GLOBAL_TOOLS_TO_PATH", "false"),
                ("DOTNET_GENERATE_ASPNET_CERTIFICATE", "false"),
                ("DOTNET_CLI_TELEMETRY_OPTOUT", "1"),
                ("NUGET_PACKAGES", Combine("packages")),
                .. environment,
            ]
        );

    /// <summary>Returns the output of a command that must succeed.</summary>
    public async Task<string> RunAsync(string program, string[] arguments, params (string, string)[] environment)
    {
        using ForeignProgram running = Start(program, arguments, environment);
        Assert.True(
            await running.ExitCodeAsync(CancellationToken.None) == 0,
            $"{string.Join(' ', arguments)}: {running.Printed}"
        );
        return running.Printed;
    }

    public void Dispose() => _home.Dispose();

    private static void WriteForeignPackage(string feed)
    {
        using ZipArchive package = ZipFile.Open(Path.Combine(feed, $"Holdfast.{ForeignVersion}.nupkg"), ZipArchiveMode.Create);
        using StreamWriter nuspec = new(package.CreateEntry("Holdfast.nuspec").Open());
        nuspec.Write(
            $"""
            <package><metadata>
              <id>Holdfast</id><version>{ForeignVersion}</version><authors>Somebody</authors><description>Something</description>
              <packageTypes><packageType name="DotnetTool" /></packageTypes>
            </metadata></package>
            """
        );
    }
}
