using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.FirstSteps;

/// <summary>Installs the Debian package, which has Holdfast as a native program and needs no .NET on the machine.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed partial class PackageTests : IDisposable
{
    private const string Installed = "/usr/lib/holdfast/holdfast";
    private const long ProgramBytesMax = 44 * 1024 * 1024;

    private static readonly string[] s_units = ["holdfast.service", "holdfast.socket", "holdfast-proxy.service", "holdfast-proxy.socket"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-package-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task It_is_built_without_a_warning_serves_a_session_and_leaves_nothing_behind()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to install the package");
        ForeignProgram.SkipUnlessInstalled("/usr/bin/clang", "/usr/bin/dpkg-shlibdeps");
        Assert.SkipWhen(File.Exists(Installed), "Holdfast is installed on this machine, and the test would remove it");
        string built = await RunAsync(RepositoryRoot.Combine("ops", "package"), _folder.FullName);
        Assert.DoesNotMatch(@"warning [A-Z]+\d+", built);
        string package = Assert.Single(_folder.GetFiles("holdfast_*.deb")).FullName;
        string archive = await RunAsync("tar", "-tzf", Assert.Single(_folder.GetFiles("holdfast-*-linux-*.tar.gz")).FullName);
        Assert.All([.. s_units, "holdfast.yaml", "proxy.yaml", "README.md"], file => Assert.Contains($"/{file}\n", archive, StringComparison.Ordinal));
        Assert.Equal("/etc/holdfast/holdfast.yaml\n/etc/holdfast/proxy.yaml\n/etc/needrestart/conf.d/holdfast.conf\n", await RunAsync("dpkg-deb", "--info", package, "conffiles"));
        Assert.Matches(@"libc6 \(>= 2\.\d+\)", await RunAsync("dpkg-deb", "--field", package, "Depends"));

        try
        {
            await RunAsync("dpkg", "--install", package);
            Assert.Equal("/etc/holdfast/holdfast.yaml: ok\n", await RunAsync("holdfast", "config", "check", "/etc/holdfast/holdfast.yaml"));
            Assert.Equal("/etc/holdfast/proxy.yaml: ok\n", await RunAsync("holdfast", "config", "check", "/etc/holdfast/proxy.yaml"));
            Assert.All(s_units, unit => Assert.True(File.Exists($"/lib/systemd/system/{unit}"), unit));
            await ServeSessionAsync();
            Assert.InRange(new FileInfo(Installed).Length, 1, ProgramBytesMax);
        }
        finally
        {
            await RunAsync("dpkg", "--purge", "holdfast");
        }

        Assert.False(File.Exists(Installed) || File.Exists("/usr/bin/holdfast") || Directory.Exists("/etc/holdfast"));
        Assert.Empty(Directory.GetFiles("/lib/systemd/system", "holdfast*"));
    }

    private async Task ServeSessionAsync()
    {
        int redis = Ports.Free();
        ProcessStartInfo start = new("holdfast", ["serve", "--port", "0", "--redis", $"{redis}", "--http", "on", "--data", Path.Combine(_folder.FullName, "data")])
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

            await using Testing.HoldfastProcess proxy = Testing.HoldfastProcess.StartLine(
                [Installed, "proxy", "--config", "/etc/holdfast/proxy.yaml", "--redis", "0", "--to", $"127.0.0.1:{redis}"], _folder.FullName,
                ("HOLDFAST__ADMIN__LISTEN_PORT", "0"));
            (Uri port, Uri admin) = await proxy.ServingAsync();
            await using RedisSocket client = await RedisSocket.ConnectAsync(port);
            Assert.Equal("$5\r\nhello\r\n", await client.AskAsync("GET", "greeting"));
            Assert.Contains("this proxy", await RunAsync("holdfast", "status", "--proxy", "--admin", $"{admin}"), StringComparison.Ordinal);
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
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1"; // a node that stays would keep the output open
        // These only save processor time. The native program has the same code with and without them.
        start.Environment["DOTNET_GCgen0size"] = "10000000"; // hexadecimal: 256 MiB
        start.Environment["DOTNET_gcConcurrent"] = "0";
        start.Environment["DPKG_DEB_COMPRESSOR_LEVEL"] = "0";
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
