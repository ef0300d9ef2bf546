using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Npgsql;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Long work takes turns on one connection, so that it cannot crowd out sessions. Thread-safe.</summary>
internal sealed class Chores(PrimaryLink link, HostWatch hosts, TimeSpan patience) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1);

    /// <inheritdoc cref="PrimaryLink.RunAsync"/>
    public async Task<WriteResult> RunAsync(Func<NpgsqlConnection, Primary, Task> work, CancellationToken cancellationToken)
    {
        TimeSpan deadline = hosts.Now + patience;
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await link.RunAsync(work, deadline, patience, () => !cancellationToken.IsCancellationRequested)
                .ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Call this after the watch has stopped, which ends the running work.</summary>
    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        _turn.Release();
    }
}
