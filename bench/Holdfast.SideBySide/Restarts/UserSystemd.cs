using System.Diagnostics;
using Holdfast.SideBySide.Contestants;

namespace Holdfast.SideBySide.Restarts;

/// <summary>A user instance of systemd with the shipped unit. It shares nothing with the machine's own, and ends with this process.</summary>
internal sealed class UserSystemd : IAsyncDisposable
{
    private readonly Process _script;
    private readonly string _runtimeFolder;

    private UserSystemd(Process script, string runtimeFolder) => (_script, _runtimeFolder) = (script, runtimeFolder);

    /// <param name="folder">Has <c>holdfast.yaml</c>, and gets <c>holdfast.log</c>.</param>
    public static async Task<UserSystemd> StartAsync(string repository, string folder, string program)
    {
        var path = Path.Combine(repository, "tests/EndToEnd/Systemd/start-manager");
        var script = Process.Start(new ProcessStartInfo(path, [folder, program]) { RedirectStandardInput = true })!;
        UserSystemd systemd = new(script, Path.Combine(folder, "run"));
        for (var tries = 0; !File.Exists(Path.Combine(folder, "run/systemd/private")); tries++)
        {
            if (script.HasExited || tries == 600)
            {
                await systemd.DisposeAsync();
                throw new InvalidOperationException("systemd did not start. It needs root, and the package systemd.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
        }

        return systemd;
    }

    /// <summary>Runs <c>systemctl</c> to its end.</summary>
    public void Run(params string[] arguments) =>
        Tool.Run("env", [$"XDG_RUNTIME_DIR={_runtimeFolder}", "systemctl", "--user", .. arguments]);

    public async ValueTask DisposeAsync()
    {
        _script.StandardInput.Close();
        await _script.WaitForExitAsync();
        _script.Dispose();
    }
}
