using System.Diagnostics;

namespace Holdfast.Testing;

/// <summary>Waits for a condition. No test may depend on the speed of the machine, so there is one limit for all waits.</summary>
internal static class Eventually
{
#pragma warning disable RS0030 // the one place that may limit a wait
    /// <summary>Only ends tests that hang: a slow machine, or one that stands still for a while, does not reach it.</summary>
    public static TimeSpan Limit { get; } = TimeSpan.FromMinutes(10);

    private static TimeSpan BuildLimit => 3 * Limit;

    /// <summary>Checks until the condition holds.</summary>
    /// <exception cref="TimeoutException">It never held; <paramref name="what"/> names it.</exception>
    public static async Task TrueAsync(Func<Task<bool>> condition, string what)
    {
        long began = TimeProvider.System.GetTimestamp();
        while (!await condition())
        {
            TimeSpan waited = TimeProvider.System.GetElapsedTime(began);
            if (waited > Limit)
            {
                throw new TimeoutException($"Never came: {what}");
            }

            // A check is often an HTTP request, so a long wait checks less often.
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(waited.TotalMilliseconds / 10, 20, 200)), TimeProvider.System);
        }
    }

    /// <inheritdoc cref="TrueAsync(Func{Task{bool}}, string)"/>
    public static Task TrueAsync(Func<bool> condition, string what) => TrueAsync(() => Task.FromResult(condition()), what);

    /// <summary>The task, which fails at the limit if it has not ended.</summary>
    public static Task WithinLimitAsync(this Task task) => task.WaitAsync(Limit);

    /// <inheritdoc cref="WithinLimitAsync(Task)"/>
    public static Task<T> WithinLimitAsync<T>(this Task<T> task) => task.WaitAsync(Limit);

    /// <summary>Waits until the program has ended and its output is complete.</summary>
    public static Task EndAsync(this Process program) => program.WaitForExitAsync().WithinLimitAsync();

    /// <summary>As <see cref="EndAsync(Process)"/>, but the caller's token can allow the time of a build.</summary>
    public static Task EndAsync(this Process program, CancellationToken limit) =>
        program.WaitForExitAsync(limit).WaitAsync(limit.CanBeCanceled ? BuildLimit : Limit, CancellationToken.None);

    /// <summary>Cancels at the limit.</summary>
    public static CancellationTokenSource CancelAtLimit() => new(Limit);

    /// <summary>For a build of the whole program, which needs minutes of processor time while all other tests run.</summary>
    public static CancellationTokenSource CancelAtBuildLimit() => new(BuildLimit);
#pragma warning restore RS0030
}
