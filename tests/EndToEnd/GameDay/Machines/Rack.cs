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

    /// <summary>They exist only after <see cref="AddNewStoresAsync"/>.</summary>
    public static string[] NewStores { get; } = ["new1", "new2", "new3"];

    public string WebAddress { get; private set; } = "";

    /// <param name="debian">Its release: 12 or 13.</param>
    /// <param name="ofStores">The packages of the three machines.</param>
    public async Task StartAsync(int debian, string[] ofStores, string[] ofWeb)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for control groups and namespaces");
        ForeignProgram.SkipUnlessInstalled("/usr/bin/systemd-nspawn", "/usr/bin/mmdebstrap", "/usr/bin/ssh-keygen");
        string[] trees = [await BuildTreeAsync(debian, ofStores), await BuildTreeAsync(debian, ofWeb)];

        // In a session of its own, the script outlives a killed test, and still removes the machines.
        _holder = Process.Start(
            new ProcessStartInfo("setsid", [s_script, _folder.Path, "hold", .. trees])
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

    /// <summary>Puts a package into the folder in which all commands run, in place of an earlier one.</summary>
    public void Share(string package)
    {
        foreach (var home in Directory.GetDirectories(_folder.Combine("homes")))
        {
            Array.ForEach(Directory.GetFiles(home, "*.deb"), File.Delete);
            File.Copy(package, Path.Combine(home, Path.GetFileName(package)));
        }
    }

    /// <summary>Copies a folder of the repository into the folder in which all commands run.</summary>
    public Task ShareFolderAsync(string folder) =>
        ForeignProgram.RequireAsync("cp", "-r", RepositoryRoot.Combine(folder), _folder.Combine("homes/first"));

    /// <summary>Boots three more machines.</summary>
    public async Task AddNewStoresAsync(int debian, string[] packages)
    {
        Directory.CreateSymbolicLink(_folder.Combine("new.tree"), await BuildTreeAsync(debian, packages));
        foreach (var machine in NewStores)
        {
            await DoAsync("boot", machine);
        }
    }

    /// <summary>Runs a command of the script.</summary>
    public async Task<string> DoAsync(params string[] arguments)
    {
        using var limit = Eventually.CancelAtBuildLimit(); // a change of all machines takes minutes
        var result = await ForeignProgram.RunAsync("/", s_script, [_folder.Path, .. arguments], limit.Token);
        Assert.True(result is { Succeeded: true }, $"{string.Join(' ', arguments)}: {result?.Printed}");
        return result!.Value.Printed.Trim();
    }

    /// <summary>Runs a shell's command line on a machine, as root.</summary>
    public Task<string> RunAsync(string machine, string command) => DoAsync("run", machine, "sh", "-ec", command);

    /// <summary>Runs a shell's command line on a machine, as an ordinary user with sudo.</summary>
    public Task<string> OperateAsync(string machine, string command) => DoAsync("admin", machine, "sh", "-ec", command);

    /// <summary>Repeats a command line until it succeeds.</summary>
    public Task UntilAsync(string machine, string command) => RunAsync(machine, $"until {command}; do sleep 1; done");

    /// <summary>The shutdown may end the command line before that has an exit code.</summary>
    public async Task RebootAsync(string machine, string command)
    {
        await RunAsync(machine, $"systemd-run sh -c '{command}'");
        await DoAsync("await", machine);
        await DoAsync("kill", machine);
        await RealNodes.RunClock.WaitAsync(Event.AbsenceSeconds);
        await DoAsync("boot", machine);
    }

    public async ValueTask DisposeAsync()
    {
        using var holder = _holder;
        foreach (var machine in Stores.Concat([Web, .. NewStores]).Where(name => Directory.Exists(_folder.Combine(name))))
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

        holder?.StandardInput.Close();
        await (holder?.EndAsync() ?? Task.CompletedTask);
        _folder.Dispose();
    }

    private static async Task<string> BuildTreeAsync(int debian, string[] packages)
    {
        using var limit = Eventually.CancelAtBuildLimit();
        var result = await ForeignProgram.RunAsync(
            "/",
            Path.Combine(Path.GetDirectoryName(s_script)!, "debian"),
            [$"{debian}", .. packages],
            limit.Token
        );
        Assert.True(result is { Succeeded: true }, result?.Printed);
        return result!.Value.Printed.Split('\n').Single(line => line.StartsWith('/')).Trim();
    }
}
