using System.Diagnostics;
using System.Text;

namespace Holdfast.SideBySide.Contestants;

/// <summary>Programs on the PATH.</summary>
internal static class Tool
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(5);

    public static bool Exists(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));

    /// <summary>Runs a program to its end, and returns its output.</summary>
    public static string Run(string program, params IEnumerable<string> arguments)
    {
        var (output, errors) = (new StringBuilder(), new StringBuilder());
        using var process = new Process();
        process.StartInfo = new(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        process.OutputDataReceived += (_, line) => output.AppendLine(line.Data);
        process.ErrorDataReceived += (_, line) => errors.AppendLine(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        if (!process.WaitForExit(s_patience))
        {
            process.Kill();
        }

        // Only the call without a time limit waits for the last lines.
        process.WaitForExit();
        return process.ExitCode == 0
            ? output.ToString()
            : throw new InvalidOperationException($"{program} ended with {process.ExitCode}: {errors}");
    }
}
