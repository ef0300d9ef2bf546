using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Npgsql;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Asks the standbys in the URL how much WAL they have on disk. Thread-safe.</summary>
/// <remarks>
/// The primary shows these positions only to the role <c>pg_read_all_stats</c>. A standby shows its own position to every user.
/// Each standby has at most one open question, which all callers share. So a silent standby delays no caller for long.
/// </remarks>
/// <param name="servers">One for each host.</param>
/// <param name="timeout">How long a standby may take for its answer.</param>
internal sealed class ReceivedWal(HostWatch hosts, Server[] servers, TimeSpan timeout, TimeProvider time) : IDisposable
{
    private const string Sql = "SELECT (pg_last_wal_receive_lsn() - '0/0')::bigint WHERE pg_is_in_recovery()";

    /// <summary>An answer that takes longer reaches the next caller.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly LinkPool[] _pools = Array.ConvertAll(servers, server => new LinkPool(server.ConnectAsync, limit: 1, time));
    private readonly Task?[] _questions = new Task?[servers.Length];

    /// <summary>The highest position that a standby has told, and the primary for which it was asked.</summary>
    private (DateTimeOffset Primary, long Position) _best;

    /// <summary>Returns a position in the primary's WAL up to which a standby has everything. Null if no standby answers the polls.</summary>
    public async Task<long?> AskAsync(HostAnswer primary)
    {
        int[] standbys =
        [
            .. hosts.Read().Index().Where(host => host.Item.Answer?.MayFollow(primary) is true).Select(host => host.Index),
        ];
        if (standbys.Length == 0)
        {
            return null;
        }

        Task first = Task.WhenAny(Array.ConvertAll(standbys, host => JoinQuestion(host, primary.StartedAt)));
        await first.WaitAsync(s_longestWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            return _best.Primary == primary.StartedAt ? _best.Position : 0;
        }
    }

    public void Dispose() => Array.ForEach(_pools, pool => pool.Dispose());

    private Task JoinQuestion(int host, DateTimeOffset primary)
    {
        lock (_lock)
        {
            return _questions[host] is { IsCompleted: false } open
                ? open
                : _questions[host] = Task.Run(() => AskOneAsync(_pools[host], primary));
        }
    }

    private async Task AskOneAsync(LinkPool pool, DateTimeOffset primary)
    {
        using CancellationTokenSource giveUp = new(timeout, time);
        using CancellationTokenRegistration stop = hosts.Stopping.Register(giveUp.Cancel);
        PostgresLink? link = null;
        try
        {
            link = await pool.RentAsync(giveUp.Token).ConfigureAwait(false);
            await link.RunAsync(NotePositionAsync, giveUp.Token).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The standby confirms nothing, so the commit waits for another one. The poll of the host reports why it fails.
        }
        finally
        {
            if (link is not null)
            {
                pool.Return(link);
            }
        }

        async Task NotePositionAsync(NpgsqlConnection connection)
        {
            await using NpgsqlBatch question = connection.Batch(Commands.Statement(Sql));
            if (await question.ExecuteScalarAsync().ConfigureAwait(false) is long position)
            {
                lock (_lock)
                {
                    _best = (primary, _best.Primary == primary ? Math.Max(position, _best.Position) : position);
                }
            }
        }
    }
}
