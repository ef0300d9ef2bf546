namespace Holdfast.Messaging.Shared;

/// <summary>Runs some work for many callers, one run at a time. Each caller gets a run that begins after its call. Thread-safe.</summary>
internal sealed class SharedRun(Func<Task> work)
{
    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;
    private bool _isLastWaiting;

    public Task RunAsync()
    {
        lock (_lock)
        {
            if (!_isLastWaiting)
            {
                _isLastWaiting = true;
                _last = RunAfterAsync(_last);
            }

            return _last;
        }
    }

    private async Task RunAfterAsync(Task earlier)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_lock)
        {
            _isLastWaiting = false;
        }

        await work();
    }
}
