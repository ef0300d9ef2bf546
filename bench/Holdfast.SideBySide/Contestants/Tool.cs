using System.Diagnostics;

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
        var run = Process.RunAndCaptureText(program, arguments, s_patience);
        return run.ExitStatus.ExitCode == 0
            ? run.StandardOutput
            : throw new InvalidOperationException($"{program} ended with {run.ExitStatus.ExitCode}: {run.StandardError}");
    }
}
