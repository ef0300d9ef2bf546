using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Keeps a <see cref="LockedDatabase"/> from using up the connections of the writers. Thread-safe.</summary>
internal sealed class LockWaits(
    Func<PostgresCommit, CancellationToken, ValueTask<WriteResult>> send,
    HostWatch hosts,
    TimeProvider time
)
{
    private bool _isLocking;

    /// <summary>The commit waits here and not in the server, so the connections stay free for other databases.</summary>
    public async Task<WriteResult> ResendWhileBlockedAsync(PostgresCommit first, CancellationToken cancellationToken)
    {
        while (true)
        {
            PostgresCommit again = new(first.Changes, first.Waiting) { WasBlocked = true };
            WriteResult result = await send(again, cancellationToken).ConfigureAwait(false);
            TimeSpan pause = LockedDatabase.PauseAfter(hosts.Now - first.Waiting.Began);
            if (result != LockedDatabase.Result || first.CallerWaits || hosts.Now + (2 * pause) >= first.Waiting.Deadline)
            {
                return result;
            }

            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Commits that lock their databases take turns, so that they leave a connection to the other writes.</summary>
    public async Task<WriteResult> SendLockingAsync(PostgresCommit commit, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isLocking, true))
        {
            return LockedDatabase.Result;
        }

        try
        {
            return await send(commit, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _isLocking, false);
        }
    }
}
