using System.Diagnostics;
using System.Text;
using Xunit;

namespace Holdfast.Testing;

/// <summary>Another program as a child process, with its output.</summary>
internal sealed class ForeignProgram : IDisposable
{
    private static readonly SemaphoreSlim OneInstall = new(1); // tests run side by side

    private readonly Process process;
    private readonly StringBuilder printed = new();

    private ForeignProgram(Process process) => this.process = process;

    public string Printed
    {
        get
        {
            lock (printed)
            {
                return printed.ToString();
            }
        }
    }

    public int Id => process.Id;

    public bool HasExited => process.HasExited;

    /// <summary>The folder of a driver's program.</summary>
    public static string Folder(string driver) => RepositoryRoot.Combine("tests", "drivers", driver);

    public static ForeignProgram Start(string folder, string program, IEnumerable<string> arguments, params (string, string)[] environment)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        ForeignProgram running = new(new Process { StartInfo = start });
        running.process.OutputDataReceived += (_, line) => running.Keep(line.Data);
        running.process.ErrorDataReceived += (_, line) => running.Keep(line.Data);
        running.process.Start();
        running.process.BeginOutputReadLine();
        running.process.BeginErrorReadLine();
        return running;
    }

    /// <summary>Runs a program to its end. Returns null if it is not installed, or else its success and its output.</summary>
    public static async Task<(bool Succeeded, string Printed)?> RunAsync(
        string folder, string program, string[] arguments, CancellationToken cancellation, params (string, string)[] environment)
    {
        try
        {
            using var running = Start(folder, program, arguments, environment);
            running.process.StandardInput.Close();
            await running.process.EndAsync(cancellation);
            return (running.process.ExitCode == 0, running.Printed);
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return null;
        }
    }

    /// <summary>Runs an installed program to its end.</summary>
    public static async Task<(bool Succeeded, string Printed)> RunAsync(string folder, string program, params string[] arguments)
    {
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        return await RunAsync(folder, program, arguments, patience.Token) ?? (false, $"{program} is not installed");
    }

    /// <summary>Skips the test if a program is missing. In CI the test fails instead, so that a green run has run it.</summary>
    public static void Require(bool isInstalled, string problem)
    {
        Assert.True(isInstalled || !TestRun.IsCi, $"{problem}. CI skips no test for a missing program: add it to tests/install.");
        Assert.SkipUnless(isInstalled, problem);
    }

    public static void SkipUnlessInstalled(params string[] programs)
    {
        foreach (string program in programs)
        {
            Require(File.Exists(program), $"{program} is not installed");
        }
    }

    /// <summary>Skips the test unless a program ends well.</summary>
    public static async Task RequireAsync(string program, params string[] arguments)
    {
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        var result = await RunAsync(".", program, arguments, patience.Token);
        Require(result is { Succeeded: true }, $"{program} {string.Join(' ', arguments)}: {result?.Printed.ReplaceLineEndings(" ").Trim() ?? "is not installed"}");
    }

    /// <summary>Skips the test where there is no Node.js, or its packages cannot be had.</summary>
    public static async Task RequireNodePackagesAsync(string folder)
    {
        await RequireAsync("node", "--version");
        await OneInstall.WaitAsync();
        try
        {
            if (!Directory.Exists(Path.Combine(folder, "node_modules")))
            {
                await RequireAsync("npm", "--prefix", folder, "ci", "--no-audit", "--no-fund");
            }
        }
        finally
        {
            OneInstall.Release();
        }
    }

    public Task SayAsync(string line) => process.StandardInput.WriteLineAsync(line);

    public async Task WaitForAsync(string line, CancellationToken cancellation)
    {
        while (!Printed.Contains($"\n{line}\n", StringComparison.Ordinal))
        {
            Assert.False(process.HasExited && !Printed.Contains($"\n{line}\n", StringComparison.Ordinal), Printed);
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, cancellation);
        }
    }

    public async Task<int> ExitCodeAsync(CancellationToken cancellation)
    {
        await process.EndAsync(cancellation);
        return process.ExitCode;
    }

    public void Dispose()
    {
        if (!process.HasExited)
        {
            process.Kill(entireProcessTree: true);

            // Until then, it may write to a folder that the test deletes. Does not wait for the end of the output,
            // because a child process can survive and keep the output open.
            process.WaitForExit(Eventually.Limit);
        }

        process.Dispose();
    }

    private void Keep(string? line)
    {
        if (line is not null)
        {
            lock (printed)
            {
                _ = printed.Length == 0 ? printed.Append('\n') : printed;
                printed.Append(line).Append('\n');
            }
        }
    }
}
