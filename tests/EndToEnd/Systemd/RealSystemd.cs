using System.Diagnostics;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.Systemd;

/// <summary>A user instance of systemd with the shipped units. The script <c>start-manager</c> keeps it apart from the machine's own.</summary>
internal sealed class RealSystemd : IServiceManager
{
    private readonly Process _script;
    private readonly string _folder;
    private readonly string _unit;

    private RealSystemd(Process script, string folder, string unit) => (_script, _folder, _unit) = (script, folder, unit);

    public string Log => File.Exists(PathOf("holdfast.log")) ? File.ReadAllText(PathOf("holdfast.log")) : "";

    /// <param name="unit">The service that the other members start, end and watch.</param>
    public static async Task<RealSystemd> BootAsync(string folder, string unit = "holdfast")
    {
        // While the file 'hold' exists, the service stays between two processes.
        await File.WriteAllTextAsync(
            Path.Combine(Directory.CreateDirectory(Path.Combine(folder, $"units/{unit}.service.d")).FullName, "hold.conf"),
            $"""
            [Service]
            ExecStartPre=/bin/sh -c 'while [ -e hold ]; do sleep 0.05; done'
            TimeoutSec=infinity
            Environment={HoldfastProcess.LongDeadline.Name}={HoldfastProcess.LongDeadline.Value}
            """
        );
        return await BootAsShippedAsync(folder, Path.Combine(AppContext.BaseDirectory, "holdfast"), unit);
    }

    /// <summary>Keeps the timeouts of the unit and of the program. <see cref="EndProcessAsync"/> does not work then.</summary>
    public static async Task<RealSystemd> BootAsShippedAsync(string folder, string program, string unit = "holdfast")
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for a control group and a mount namespace");
        ForeignProgram.SkipUnlessInstalled("/lib/systemd/systemd");
        string script = RepositoryRoot.Combine("tests", "EndToEnd", "Systemd", "start-manager");
        ProcessStartInfo start = new(script, [folder, program]) { RedirectStandardInput = true, RedirectStandardError = true };
        RealSystemd systemd = new(Process.Start(start)!, folder, unit);
        await Eventually.TrueAsync(
            () => systemd._script.HasExited || File.Exists(systemd.PathOf("run/systemd/private")),
            "systemd"
        );
        if (systemd._script.HasExited)
        {
            const int Unsupported = 69;
            string problem = await systemd._script.StandardError.ReadToEndAsync();
            Assert.SkipWhen(systemd._script.ExitCode == Unsupported, problem);
            Assert.Fail(problem);
        }

        return systemd;
    }

    public async Task StartAsync()
    {
        File.Delete(PathOf("hold"));
        await RunAsync("start", "--no-block", _unit);
    }

    public async Task EndProcessAsync(bool isCrash)
    {
        await File.WriteAllTextAsync(PathOf("hold"), "");
        await (isCrash ? RunAsync("kill", "--signal=KILL", _unit) : RunAsync("restart", "--no-block", _unit));
        await WaitUntilAsync("SubState", "start-pre");
    }

    /// <summary>Waits until a property of the service has a value.</summary>
    public Task WaitUntilAsync(string property, string value) =>
        Eventually.TrueAsync(
            async () => await RunAsync("show", "--value", $"--property={property}", _unit) == value,
            $"{property}={value}"
        );

    /// <summary>Runs <c>systemctl</c>, and returns its output.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        (bool succeeded, string printed) = await ForeignProgram.RunAsync(
            _folder,
            "env",
            [$"XDG_RUNTIME_DIR={PathOf("run")}", "systemctl", "--user", .. arguments]
        );
        Assert.True(succeeded, printed);
        return printed.Trim();
    }

    /// <summary>Runs each <c>systemctl</c> command of a script or of the manual, one after the other.</summary>
    public async Task RunCommandsOfAsync(string text)
    {
        MatchCollection commands = Regex.Matches(text, @"systemctl ([\w. -]*\w)");
        Assert.NotEmpty(commands);
        foreach (Match command in commands)
        {
            await RunAsync(command.Groups[1].Value.Split(' '));
        }
    }

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(Log); // shown if the test fails
        _script.StandardInput.Close();
        await _script.EndAsync();
        _script.Dispose();
    }

    private string PathOf(string name) => Path.Combine(_folder, name);
}
