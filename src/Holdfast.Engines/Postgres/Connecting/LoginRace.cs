using System.Runtime.ExceptionServices;
using Npgsql;

namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>Logs in at the first of several addresses that lets it, much as RFC 8305 connects.</summary>
internal static class LoginRace
{
    /// <summary>The next address is tried as soon as one has failed, or the last one has had its head start.</summary>
    public static async Task<(string Target, PostgresLink Link)> RunAsync(
        IReadOnlyList<string> targets,
        Func<string, CancellationToken, Task<PostgresLink>> logIn,
        TimeSpan headStart,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Dictionary<Task<PostgresLink>, string> running = [];
        Exception? cause = null;
        try
        {
            for (int next = 0; next < targets.Count || running.Count > 0; )
            {
                if (next < targets.Count)
                {
                    running.Add(logIn(targets[next], ended.Token), targets[next++]);
                }

                Task<Task<PostgresLink>> any = Task.WhenAny(running.Keys);
                await (
                    (Task)any.WaitAsync(next < targets.Count ? headStart : Timeout.InfiniteTimeSpan, time, cancellationToken)
                ).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
                if (running.Keys.FirstOrDefault(login => login.IsCompleted) is not { } done)
                {
                    continue;
                }

                running.Remove(done, out string? target);
                try
                {
                    return (target!, await done.ConfigureAwait(false));
                }
                catch (Exception failure)
                {
                    // What a server has said explains more than an address without a server.
                    cause = cause is null || failure is PostgresException ? failure : cause;
                }
            }

            ExceptionDispatchInfo.Throw(cause!);
            return default;
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            foreach (Task<PostgresLink> loser in running.Keys)
            {
                _ = CloseAsync(loser);
            }
        }
    }

    private static async Task CloseAsync(Task<PostgresLink> login)
    {
        await ((Task)login).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (login.IsCompletedSuccessfully)
        {
            await (await login.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
        }
    }
}
