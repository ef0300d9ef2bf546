using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>Lets all requests for a large collection wait for one copy, and bounds the memory of all copies. Thread-safe.</summary>
internal sealed class SharedCopies
{
    private const int CopiesAtOnce = 16;

    private readonly Dictionary<SessionKey, Task> _running = [];

    /// <summary>For a copy that holds more than a few megabytes.</summary>
    public SemaphoreSlim LargeMemory { get; } = new(1);

    private SemaphoreSlim Places { get; } = new(CopiesAtOnce);

    /// <param name="copy">Gets a key that stays valid. It does not run if a copy of that key is under way.</param>
    public Task RunAsync(SessionKey borrowed, Func<SessionKey, Task> copy)
    {
        SessionKey key = new(borrowed.Utf8.ToArray());
        lock (_running)
        {
            return _running.GetValueOrDefault(key) ?? (_running[key] = Task.Run(() => RunAloneAsync(key, copy)));
        }
    }

    private async Task RunAloneAsync(SessionKey key, Func<SessionKey, Task> copy)
    {
        await Places.WaitAsync();
        try
        {
            await copy(key);
        }
        finally
        {
            lock (_running)
            {
                _running.Remove(key);
            }

            Places.Release();
        }
    }
}
