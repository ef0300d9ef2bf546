using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.FirstSteps;

/// <summary>Installs the Debian package, which has Holdfast as a native program and needs no .NET on the machine.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed partial class PackageTests : IDisposable
{
    private const string Installed = "/usr/lib/holdfast/holdfast";
    private const long ProgramBytesMax = 40 * 1024 * 1024;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-package-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task It_is_built_without_a_warning_serves_a_session_and_leaves_nothing_behind()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to install the package");
        ForeignProgram.SkipUnlessInstalled("/usr/bin/clang", "/usr/bin/dpkg-deb");
        Assert.SkipWhen(File.Exists(Installed), "Holdfast is installed on this machine, and the test would remove it");
        string built = await RunAsync(RepositoryRoot.Combine("ops", "package"), _folder.FullName);
        Assert.DoesNotMatch(@"warning [A-Z]+\d+", built);
        string package = Assert.Single(_folder.GetFiles("holdfast_*.deb")).FullName;
        Assert.Single(_folder.GetFiles("holdfast-*-linux-*.tar.gz"));

        try
        {
            await RunAsync("dpkg", "--install", package);
            Assert.Equal("/etc/holdfast/holdfast.yaml: ok\n", await RunAsync("holdfast", "config", "check", "/etc/holdfast/holdfast.yaml"));
            await ServeSessionAsync();
            Assert.InRange(new FileInfo(Installed).Length, 1, ProgramBytesMax);
        }
        finally
        {
            await RunAsync("dpkg", "--purge", "holdfast");
        }

        Assert.False(File.Exists(Installed) || File.Exists("/usr/bin/holdfast") || Directory.Exists("/etc/holdfast"));
    }

    private async Task ServeSessionAsync()
    {
        ProcessStartInfo start = new("holdfast", ["serve", "--port", "0", "--data", Path.Combine(_folder.FullName, "data")])
        {
            RedirectStandardError = true,
        };
        start.Environment["HOLDFAST__ADMIN__LISTEN_PORT"] = "0";
        using Process server = Process.Start(start)!;
        try
        {
            Uri sessions = new(Address().Match(await server.StandardError.ReadLineAsync().WithinLimitAsync() ?? "").Value);
            Uri session = new(sessions, "greeting");
            using HttpClient http = new();
            using HttpResponseMessage stored = await http.PostAsync(session, new StringContent("hello"));
            Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
            Assert.Equal("hello", await http.GetStringAsync(session));
        }
        finally
        {
            server.Kill();
            await server.EndAsync();
        }
    }

    /// <summary>Returns the standard output of a command that must succeed.</summary>
    private static async Task<string> RunAsync(string command, params string[] arguments)
    {
        ProcessStartInfo start = new(command, arguments) { RedirectStandardOutput = true };
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1"; // no build processes are left behind
        start.Environment["UseSharedCompilation"] = "false";
        using Process process = Process.Start(start)!;
        // Beside the other tests, the native compiler can need longer than the limit of a wait. ./test ends a run that hangs.
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.EndAsync();
        Assert.True(process.ExitCode == 0, $"{command} {string.Join(' ', arguments)}: {output}");
        return output;
    }

    [GeneratedRegex(@"http://\S+")]
    private static partial Regex Address();
}
