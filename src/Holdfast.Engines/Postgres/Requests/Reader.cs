using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Npgsql;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Sends batches of reads to the primary, on one connection.</summary>
internal sealed class Reader(PrimaryLink link, ReadStatement statement, StoreMetrics metrics, WriteHealth health) : ISender<Read>
{
    public async Task SendAsync(List<Read> batch)
    {
        metrics.CountBatch("read", batch.Count);
        Waiting last = batch[^1].Waiting;
        WriteResult sent = await link.RunAsync(
                (connection, primary) => ReadAsync(connection, primary, batch),
                last.Deadline,
                last.Patience,
                () => batch.Exists(read => !read.Task.IsCompleted)
            )
            .ConfigureAwait(false);
        batch.ForEach(read => read.Complete(sent));
    }

    private Task ReadAsync(NpgsqlConnection connection, Primary primary, List<Read> batch)
    {
        bool mayBeLost = health.MayShowUnconfirmed(primary.Answer);
        foreach (Read read in batch)
        {
            read.MayBeLost = mayBeLost;
        }

        ReadTarget target = new(
            primary.Answer.StartedAt,
            primary.EntriesFile,
            primary.StatementTimeout,
            primary.IsDirect,
            primary.Answer.IsSerializable,
            primary.Replaced
        );
        return statement.RunAsync(connection, target, batch);
    }
}
