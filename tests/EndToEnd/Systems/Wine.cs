using Xunit;

namespace Holdfast.Acceptance.Systems;

/// <summary>The build for Windows, and a Wine of its own that runs it. Both are made when the first test needs them.</summary>
public sealed class Wine : IAsyncLifetime
{
    private const string Loader = "/usr/lib/wine/wine64";
    private const string Server = "/usr/lib/wine/wineserver";

    private readonly TemporaryFolder _prefix = new();
    private Task<string>? _program;

    internal OtherBuilds Builds { get; } = new();

    private (string, string)[] Variables =>
        [
            ("WINEPREFIX", _prefix.Path),
            ("WINEDEBUG", "-all"),
            ("WINEDLLOVERRIDES", "winemenubuilder.exe,winedbg.exe="), // no menu entries in the user's home, and no debugger
            ("LC_ALL", "C.UTF-8"),
        ];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_program is not null)
        {
            await RunScriptAsync($"{Server} --kill; {Server} --wait");
        }

        Builds.Dispose();
        _prefix.Dispose();
    }

    /// <summary>Returns what starts the program in a folder with these arguments.</summary>
    internal async Task<Func<string[], Testing.HoldfastProcess>> InAsync(string folder)
    {
        ForeignProgram.SkipUnlessInstalled(Loader);
        string program = await (_program ??= PrepareAsync());
        (string, string)[] variables = [.. Variables, HoldfastProcess.LongDeadline, ("HOLDFAST__ADMIN__LISTEN_PORT", "0")];
        return arguments => Testing.HoldfastProcess.StartLine([Loader, program, .. arguments], folder, variables);
    }

    private async Task<string> PrepareAsync()
    {
        string folder = await Builds.PublishAsync("win-x64", withRuntime: true);

        // The server ends by itself ten minutes after the last program. The overrides keep Wine from downloading Mono and Gecko.
        string script = $"{Server} --persistent=600 && WINEDLLOVERRIDES+=';mscoree,mshtml=' {Loader} winecfg -v win10";
        Assert.True(await RunScriptAsync(script), "Wine did not start");
        return Path.Combine(folder, "holdfast.exe");
    }

    /// <summary>The output is dropped, because the services of Wine would keep it open.</summary>
    private async Task<bool> RunScriptAsync(string script)
    {
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        string[] arguments = ["-c", $"exec </dev/null >/dev/null 2>&1; {script}"];
        return await ForeignProgram.RunAsync(_prefix.Path, "bash", arguments, patience.Token, Variables) is { Succeeded: true };
    }
}
