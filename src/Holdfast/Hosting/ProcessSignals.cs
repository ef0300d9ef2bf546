using System.Runtime.InteropServices;
using Holdfast.Storage.Systems;

namespace Holdfast.Hosting;

/// <summary>
/// Handles the signals of the process, because the runtime's default would stop accepting requests at once. SIGTERM and SIGINT stop the
/// service; a second one stops it without waiting. SIGHUP reloads files, but stops a service whose terminal was closed. After SIGXFSZ, a write
/// beyond the limit for files (<c>ulimit -f</c>) fails as on a full disk, and the store recovers when the limit is raised.
/// </summary>
internal sealed class ProcessSignals : IDisposable
{
    private readonly TaskCompletionSource<bool> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _forceStop = new();
    private readonly PosixSignalRegistration?[] _registrations;

    public ProcessSignals()
    {
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => Stop(context, drain: true)),
            PosixSignalRegistration.Create(PosixSignal.SIGINT, context => Stop(context, drain: false)),
            HandleHangUp(),
            Platform.Current.SurviveFileSizeLimit(),
        ];
    }

    /// <summary>Called for each SIGHUP, on a thread of the runtime's.</summary>
    public Action? Reload { get; set; }

    /// <summary>Cancelled by the second signal that stops the service.</summary>
    public CancellationToken ForceStop => _forceStop.Token;

    /// <summary>
    /// Waits for the first signal that stops the service. Returns true for a stop with a drain. SIGINT skips the drain, because a user at a
    /// terminal does not want to wait.
    /// </summary>
    public async Task<bool> FirstAsync(CancellationToken cancellationToken)
    {
        await using var cancelled = cancellationToken.Register(() => _first.TrySetResult(false));
        return await _first.Task;
    }

    public void Dispose()
    {
        Array.ForEach(_registrations, registration => registration?.Dispose());
        _forceStop.Dispose();
    }

    private PosixSignalRegistration HandleHangUp()
    {
#pragma warning disable RS0030 // This only checks the kind of standard input.
        var onTerminal = !Console.IsInputRedirected; // checked at start, because a closed terminal is no longer found
#pragma warning restore RS0030
        var outlivesTerminal = Platform.Current.StopIgnoringHangUp();
        return PosixSignalRegistration.Create(PosixSignal.SIGHUP, context =>
        {
            if ((onTerminal && !outlivesTerminal) || !Platform.Current.HasSignals) // on Windows, it means that the console was closed
            {
                Stop(context, drain: true);
            }
            else
            {
                context.Cancel = true;
                Reload?.Invoke();
            }
        });
    }

    private void Stop(PosixSignalContext context, bool drain)
    {
        context.Cancel = true;
        if (!_first.TrySetResult(drain))
        {
            _forceStop.Cancel();
        }
    }
}
