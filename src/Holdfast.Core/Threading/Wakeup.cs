namespace Holdfast.Threading;

/// <summary>Lets a loop sleep until it has work, so that an idle process needs no timer for it. Thread-safe.</summary>
/// <remarks>The loop calls <see cref="NextAsync"/> first, and then looks for work. So it misses none that comes in between.</remarks>
public sealed class Wakeup
{
    private TaskCompletionSource? _next;

    /// <summary>Completes at the next <see cref="Signal"/>.</summary>
    public Task NextAsync()
    {
        TaskCompletionSource next = new();
        return (Interlocked.CompareExchange(ref _next, next, null) ?? next).Task;
    }

    /// <summary>Costs one read unless the loop sleeps. The loop may continue on this thread, which must hold no lock.</summary>
    public void Signal()
    {
        if (Volatile.Read(ref _next) is not null)
        {
            Interlocked.Exchange(ref _next, null)?.SetResult();
        }
    }
}
