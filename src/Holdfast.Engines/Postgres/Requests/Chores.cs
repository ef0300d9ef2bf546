using Holdfast.Engines.Postgres.Connecting;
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

    /// <summary>Runs the statements in one transaction on the primary, and gives each row to <paramref name="tryAdd"/> until that returns false.</summary>
    /// <param name="statements">Only one of them may return rows.</param>
    /// <param name="create">Makes what collects the rows. Each attempt begins with a new one.</param>
    public async Task<(WriteResult Result, TRows Rows)> QueryAsync<TRows>(
        Func<NpgsqlBatchCommand[]> statements,
        Func<TRows> create,
        Func<TRows, NpgsqlDataReader, bool> tryAdd,
        CancellationToken cancellationToken
    )
    {
        TRows rows = create();
        return (await RunAsync(ReadAsync, cancellationToken), rows);

        async Task ReadAsync(NpgsqlConnection connection, Primary primary)
        {
            await using NpgsqlBatch transaction = connection.Transaction([primary.Guard(), .. statements()]);
            await using NpgsqlDataReader row = await transaction.ExecuteReaderAsync(CancellationToken.None);
            await primary.ConfirmAsync(row);
            rows = create();
            for (bool hasRoom = true; hasRoom && await row.ReadAsync(CancellationToken.None); )
            {
                hasRoom = tryAdd(rows, row);
            }

            await row.NextResultAsync(CancellationToken.None); // the commit
        }
    }

    /// <summary>Runs the statements in one transaction on the primary, and returns all rows.</summary>
    public Task<(WriteResult Result, List<T> Rows)> QueryAsync<T>(
        Func<NpgsqlBatchCommand[]> statements,
        Func<NpgsqlDataReader, T> read,
        CancellationToken cancellationToken
    ) =>
        QueryAsync<List<T>>(
            statements,
            () => [],
            (rows, row) =>
            {
                rows.Add(read(row));
                return true;
            },
            cancellationToken
        );

    /// <summary>Call this after the watch has stopped, which ends the running work.</summary>
    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        _turn.Release();
    }
}
