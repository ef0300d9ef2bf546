using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Lets all requests for a large collection wait for one copy, and bounds the memory of all copies. Thread-safe.</summary>
internal sealed class SharedCopies
{
    private const int CopiesAtOnce = 16;

    /// <summary>From so many items on, users notice the wait for a copy.</summary>
    private const int ManyItems = 50_000;

    private readonly Dictionary<SessionKey, Task> _running = [];
    private volatile int _mostItems;

    /// <summary>What the operator must know before the cutover; null if this process has met no collection with many items.</summary>
    public string? Warning =>
        _mostItems < ManyItems
            ? null
            : FormattableString.Invariant(
                $"A collection has {_mostItems:N0} items. After 'move finish', commands on it wait until it is copied, "
            ) + "which can take tens of seconds for a million items. If logins use it, finish at a quiet hour.";

    /// <summary>For a copy that holds more than a few megabytes.</summary>
    public SemaphoreSlim LargeMemory { get; } = new(1);

    private SemaphoreSlim Places { get; } = new(CopiesAtOnce);

    public void NoteCollection(int items) => _mostItems = Math.Max(_mostItems, items);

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
