using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Lets the writes of one key run one after the other. Thread-safe.</summary>
internal sealed class KeyQueues
{
    private readonly Dictionary<SessionKey, Task> _last = [];

    public async ValueTask<T> RunAsync<T>(SessionKey key, Func<ValueTask<T>> work)
    {
        SessionKey own = new(key.Utf8.ToArray()); // the caller's bytes may change while a later write still waits
        TaskCompletionSource done = new();
        Task? before;
        lock (_last)
        {
            before = _last.GetValueOrDefault(own);
            _last[own] = done.Task;
        }

        try
        {
            await (before ?? Task.CompletedTask);
            return await work();
        }
        finally
        {
            lock (_last)
            {
                if (_last[own] == done.Task)
                {
                    _last.Remove(own);
                }
            }

            done.SetResult();
        }
    }
}
