using System.Text;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Keeps the drained coordinator of the local data centre in the cluster, and lets this instance follow that record. Thread-safe.</summary>
/// <remarks>
/// Only one host of a data centre can be drained. The record has its id, which stays when the host gets another address, or is empty.
/// </remarks>
internal sealed class DrainedHost : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_intervalAtStart = TimeSpan.FromMilliseconds(200);

    private readonly CassandraSessionStore _store;
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _turn = new(1);
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _following;

    /// <summary>The operator's last command, while the cluster has not taken it. An undrain must work in an outage too.</summary>
    private string? _unsaved;

    public DrainedHost(CassandraSessionStore store, TimeProvider time)
    {
        (_store, _time) = (store, time);
        _following = FollowAsync(_closing.Token);
    }

    private SessionKey Key => RecordFamilies.DrainedHost.KeyOf(_store.Cluster.LocalDataCenter ?? "");

    /// <summary>Runs an operator's command on this instance, and stores which host is drained afterwards.</summary>
    /// <param name="command">Returns false if it has found no such host.</param>
    public async Task<bool> ChangeAsync(Func<bool> command, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            // Another instance may have drained the host a moment ago.
            if (_store.Cluster.CanServe)
            {
                await TrySynchronizeAsync(cancellationToken);
            }

            if (!command())
            {
                return false;
            }

            _unsaved = $"{_store.Cluster.Coordinators().FirstOrDefault(host => host.State == CoordinatorState.Draining)?.Host}";
            await TrySynchronizeAsync(cancellationToken);
            return true;
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _closing.Dispose();
        _turn.Dispose();
    }

    private async Task FollowAsync(CancellationToken closing)
    {
        var hasAsked = false;
        while (true)
        {
            await Task.Delay(hasAsked ? s_interval : s_intervalAtStart, _time, closing);
            if (_store.Cluster.CanServe)
            {
                hasAsked = true;
                await _turn.WaitAsync(closing);
                try
                {
                    await TrySynchronizeAsync(closing);
                }
                finally
                {
                    _turn.Release();
                }
            }
        }
    }

    /// <summary>Stores the last command, or else obeys the record. After a failure, everything stays as it is.</summary>
    private async Task TrySynchronizeAsync(CancellationToken cancellationToken)
    {
        if (_unsaved is { } unsaved)
        {
            var written = await _store.SetAtQuorumAsync(
                Key,
                Encoding.ASCII.GetBytes(unsaved),
                SessionTtl.Never,
                cancellationToken
            );
            _unsaved = written.Status == StoreStatus.Ok ? null : unsaved;
            return;
        }

        var read = await _store.GetAtQuorumAsync(Key, cancellationToken);
        using var value = read.Value;

        // A missing record undrains nothing, because 'sessions end-all' empties the whole table.
        if (value is null)
        {
            return;
        }

        var drained = Encoding.ASCII.GetString(value.ToMemory().Span);
        foreach (var host in _store.Cluster.Coordinators())
        {
            var isWanted = $"{host.Host}" == drained;
            if (isWanted != (host.State == CoordinatorState.Draining))
            {
                _ = isWanted ? _store.Cluster.Drain(host.Address) : _store.Cluster.Undrain(host.Address);
            }
        }
    }
}
