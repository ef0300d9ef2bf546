using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Holdfast.Testing;

/// <summary>A command of the program on a pseudo terminal, which <c>script</c> of util-linux provides.</summary>
internal sealed partial class HoldfastOnTerminal : IDisposable
{
    private const string Script = "/usr/bin/script";
    private const int SigCont = 18;

    private readonly ITimer _resume;

    public HoldfastOnTerminal(string arguments, int columns, int rows)
    {
        ForeignProgram.SkipUnlessInstalled(Script);

        // Background jobs of a shell ignore Ctrl-C, and their children inherit that.
        string program = Path.Combine(AppContext.BaseDirectory, "holdfast");
        string typed = $"stty cols {columns} rows {rows}; exec env --default-signal=INT TERM=xterm-256color '{program}' {arguments}";
        Process = Process.Start(
            new ProcessStartInfo(Script, ["-qec", typed, "/dev/null"]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;

        // script stops itself when it sees a stopped child. After a pause of the test run, it may need a second SIGCONT.
        int id = Process.Id;
        _resume = TimeProvider.System.CreateTimer(state => _ = Kill(id, SigCont), null, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    /// <summary>Standard input is the keyboard, and standard output is the screen.</summary>
    public Process Process { get; }

    /// <summary>Returns what the screen shows next, until it has this text or the command has ended.</summary>
    public async Task<string> ReadUntilAsync(string text)
    {
        var (screen, buffer) = ("", new char[4_096]);
        while (!screen.Contains(text, StringComparison.Ordinal)
            && await Process.StandardOutput.ReadAsync(buffer).AsTask().WithinLimitAsync() is > 0 and var count)
        {
            screen += new string(buffer, 0, count);
        }

        return screen;
    }

    public void Dispose()
    {
        _resume.Dispose();
        Process.Kill(entireProcessTree: true);
        Process.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int pid, int signal);
}
