using System.Globalization;
using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Npgsql;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Asks the primary how much of its log each standby has on disk. All waiting callers share one statement.</summary>
internal sealed class StandbyCounter : IReplicas, ISender<StandbyCounter.Question>
{
    private const string Sql = $$"""
        SELECT {{WalReceivers.ColumnsSql}},
          (pg_current_wal_flush_lsn() - '0/0')::bigint,
          coalesce(array_agg((flush_lsn - '0/0')::bigint) FILTER (WHERE is_standby AND flush_lsn IS NOT NULL), '{}'),
          current_setting('synchronous_standby_names')
        FROM {{WalReceivers.TableSql}}
        """;

    private readonly PrimaryLink _link;
    private readonly HostWatch _hosts;
    private readonly TimeSpan _timeout;
    private readonly Gatherer<Question, ReplicaCount> _questions;

    public StandbyCounter(PrimaryLink link, HostWatch hosts, TimeSpan timeout, TimeProvider time)
    {
        (_link, _hosts, _timeout) = (link, hosts, timeout);
        _questions = new([this], completesInline: false, time);
    }

    public string Primary => _hosts.Choose() is { } primary ? NameOf(primary) : "";

    public async ValueTask<ReplicaCount> CountAsync(long? position, CancellationToken cancellationToken)
    {
        Question question = new(position, new(_hosts.Now, _timeout, CompletesInline: false));
        return _questions.TryAdd(question)
            ? await question.Task.WaitAsync(cancellationToken).ConfigureAwait(false)
            : new(WriteResult.Unavailable("too many requests wait for a count of the standbys"));
    }

    public async Task SendAsync(List<Question> batch)
    {
        Func<long?, ReplicaCount>? count = null;
        WriteResult result = await _link
            .RunAsync(AskAsync, batch[^1].Waiting.Deadline, _timeout, () => true)
            .ConfigureAwait(false);
        batch.ForEach(question =>
            question.TrySetResult(result.Status == StoreStatus.Ok ? count!(question.Position) : new(result))
        );

        async Task AskAsync(NpgsqlConnection connection, Primary primary)
        {
            await using NpgsqlBatch statements = connection.Batch(primary.Guard(), Commands.Statement(Sql));
            await using NpgsqlDataReader row = await statements.ExecuteReaderAsync().ConfigureAwait(false);
            await primary.ConfirmAsync(row).ConfigureAwait(false);
            await row.ReadAsync().ConfigureAwait(false);
            count = Read(row, NameOf(primary));
        }
    }

    public Task CloseAsync() => _questions.CloseAsync();

    /// <summary>A user who may not see the standbys still knows how many must confirm each commit.</summary>
    private static Func<long?, ReplicaCount> Read(NpgsqlDataReader row, string primary)
    {
        (long end, long[] confirmed) = (row.GetInt64(4), row.GetFieldValue<long[]>(5));
        Replication copies = WalReceivers.Read(row, new() { StandbyNames = row.GetString(6) });
        return position =>
            copies.Candidates is null
                ? new(WriteResult.Ok, copies.Guaranteed, primary)
                : ReplicaCount.Of(primary, position ?? end, confirmed);
    }

    private static string NameOf(Primary primary) => primary.Answer.StartedAt.ToString("O", CultureInfo.InvariantCulture);

    internal sealed class Question(long? position, Waiting waiting) : PostgresRequest<ReplicaCount>(waiting, keys: 0, bytes: 0)
    {
        public long? Position => position;
    }
}
