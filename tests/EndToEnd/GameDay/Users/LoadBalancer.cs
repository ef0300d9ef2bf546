namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>Lets an operator take the web server out of use. There is no second one, so pages wait meanwhile. Thread-safe.</summary>
internal sealed class LoadBalancer
{
    private Task _returned = Task.CompletedTask;
    private int _pages;

    public async Task<string> PassAsync(Func<Task<string>> load)
    {
        while (true)
        {
            await _returned;
            Interlocked.Increment(ref _pages);
            try
            {
                if (_returned.IsCompleted)
                {
                    return await load();
                }
            }
            finally
            {
                Interlocked.Decrement(ref _pages);
            }
        }
    }

    /// <summary>The work begins when the last page has ended.</summary>
    public async Task WithoutWebServerAsync(Func<Task> work)
    {
        TaskCompletionSource returned = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = Interlocked.Exchange(ref _returned, returned.Task);
        try
        {
            await Eventually.TrueAsync(() => Volatile.Read(ref _pages) == 0, "the end of the open pages");
            await work();
        }
        finally
        {
            returned.SetResult();
        }
    }
}
