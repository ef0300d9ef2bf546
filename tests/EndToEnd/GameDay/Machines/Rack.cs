using System.Diagnostics;
using Xunit;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>Three machines and a web server, as the script <c>machines</c> makes them.</summary>
internal sealed class Rack : IAsyncDisposable
{
    public const string Web = "web";

    private static readonly string s_script = RepositoryRoot.Combine("tests/EndToEnd/GameDay/Machines/machines");

    private readonly TemporaryFolder _folder = new();
    private Process? _holder;

    public static string[] Stores { get; } = ["store1", "store2", "store3"];

    public string WebAddress { get; private set; } = "";

    public async Task StartAsync(string program)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for control groups and namespaces");
        ForeignProgram.SkipUnlessInstalled("/usr/bin/systemd-nspawn", "/usr/bin/patroni", "/usr/bin/etcdctl");

        // In a session of its own, the script outlives a killed test, and still removes the machines.
        _holder = Process.Start(
            new ProcessStartInfo("setsid", [s_script, _folder.Path, "hold", program])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
        var prefix = await _holder.StandardOutput.ReadLineAsync();
        Assert.NotNull(prefix);
        WebAddress = $"{prefix}.4";
        foreach (var machine in Stores.Append(Web))
        {
            await DoAsync("boot", machine);
        }
    }

    /// <summary>Runs a command of the script.</summary>
    public async Task<string> DoAsync(params string[] arguments)
    {
        var (succeeded, printed) = await ForeignProgram.RunAsync("/", s_script, [_folder.Path, .. arguments]);
        Assert.True(succeeded, $"{string.Join(' ', arguments)}: {printed}");
        return printed.Trim();
    }

    /// <summary>Runs a shell's command line on a machine.</summary>
    public Task<string> RunAsync(string machine, string command) => DoAsync("run", machine, "sh", "-ec", command);

    /// <summary>Repeats a command line until it succeeds.</summary>
    public Task UntilAsync(string machine, string command) => RunAsync(machine, $"until {command}; do sleep 1; done");

    /// <summary>The shutdown may end the command line before that has an exit code.</summary>
    public async Task RebootAsync(string machine, string command)
    {
        await RunAsync(machine, $"systemd-run --setenv=DOTNET_ROOT sh -c '{command}'");
        await DoAsync("await", machine);
        await DoAsync("kill", machine);
        await RealNodes.RunClock.WaitAsync(Event.AbsenceSeconds);
        await DoAsync("boot", machine);
    }

    public void EraseDisk(string machine) => Directory.Delete(_folder.Combine(machine), recursive: true);

    public async ValueTask DisposeAsync()
    {
        using var holder = _holder;
        holder?.StandardInput.Close();
        await (holder?.EndAsync() ?? Task.CompletedTask);
        foreach (var machine in holder is null ? [] : Stores.Append(Web))
        {
            var log = await ForeignProgram.RunAsync(
                "/",
                "journalctl",
                "--root",
                _folder.Combine(machine),
                "-o",
                "short-precise",
                "-n",
                "2000"
            );
            TestContext.Current.TestOutputHelper?.WriteLine(log.Printed); // shown if the test fails
        }

        _folder.Dispose();
    }
}
