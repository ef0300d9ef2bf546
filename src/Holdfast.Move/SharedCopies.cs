using System.Collections.Concurrent;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>Lets all requests for a large collection wait for one copy, and bounds the memory of all copies. Thread-safe.</summary>
internal sealed class SharedCopies
{
    private const int CopiesAtOnce = 16;

    private readonly ConcurrentDictionary<SessionKey, Lazy<Task>> _running = [];

    /// <summary>For a copy that holds more than a few megabytes.</summary>
    public SemaphoreSlim LargeMemory { get; } = new(1);

    private SemaphoreSlim Places { get; } = new(CopiesAtOnce);

    /// <param name="copy">Gets a key that stays valid. It does not run if a copy of that key is under way.</param>
    public Task RunAsync(SessionKey borrowed, Func<SessionKey, Task> copy) =>
        _running.GetOrAdd(new(borrowed.Utf8.ToArray()), key => new(() => Task.Run(() => RunAloneAsync(key, copy)))).Value;

    private async Task RunAloneAsync(SessionKey key, Func<SessionKey, Task> copy)
    {
        await Places.WaitAsync();
        try
        {
            await copy(key);
        }
        finally
        {
            _running.TryRemove(key, out _);
            Places.Release();
        }
    }
}
