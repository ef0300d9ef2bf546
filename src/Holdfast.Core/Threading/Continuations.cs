namespace Holdfast.Threading;

/// <summary>Keeps work in its synchronization context. The program has none. A simulation has one, with a single thread and a virtual clock.</summary>
public static class Continuations
{
    /// <summary>Waits for a task, and ignores how it ends.</summary>
    public const ConfigureAwaitOptions Quietly =
        ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    /// <summary>Marks the token now. Without a context, its callbacks run on the thread pool.</summary>
    public static void CancelSoon(this CancellationTokenSource source)
    {
        if (SynchronizationContext.Current is null)
        {
            _ = source.CancelAsync();
        }
        else
        {
            source.Cancel();
        }
    }
}
