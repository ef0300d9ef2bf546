using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Engines.Postgres.Tables;
using Npgsql;

namespace Holdfast.Engines.Postgres;

/// <summary>Writes the <see cref="Markers"/> when they are needed. Whatever makes that fail also fails clients' writes, and is reported there.</summary>
internal sealed class MarkerWriter(HostWatch hosts, Chores chores, RestoredTables restored, TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>Runs until the store closes. The tables must exist.</summary>
    public async Task RunAsync()
    {
        while (!hosts.Stopping.IsCancellationRequested)
        {
            // A row that is inserted during a restore would make the restore's COPY fail.
            if (hosts.PrimaryAnswer is { IsReadOnly: false, Markers: { } markers, Timeline: { } timeline })
            {
                if (markers.StampXid is null || markers.IsStampCopied)
                {
                    await WriteAsync(markers.WriteStamp).ConfigureAwait(false);
                }

                if (timeline != HostAnswer.NoTimeline && markers.ServedTimeline != timeline)
                {
                    await WriteAsync(() => markers.WriteTimeline(timeline)).ConfigureAwait(false);
                }

                if (hosts.Clock is { PrimaryAheadMs: not 0, IsConfirmed: true })
                {
                    await WriteAsync(() => Markers.WriteNote(hosts.Clock.PrimaryAheadMs, hosts.NowMs)).ConfigureAwait(false);
                }
            }

            await restored.RecordDoubtAsync().ConfigureAwait(false);
            await Task.Delay(s_interval, time, hosts.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>A marker that is lost is written again, so it waits for no standby.</summary>
    private async Task WriteAsync(Func<NpgsqlBatchCommand> statement) =>
        await chores
            .RunAsync(
                async (connection, primary) =>
                {
                    await using NpgsqlBatch transaction = connection.Transaction(
                        primary.Guard(),
                        Commands.Statement("SET LOCAL synchronous_commit = local"),
                        statement()
                    );
                    await transaction.ExecuteNonQueryAsync().ConfigureAwait(false);
                },
                CancellationToken.None
            )
            .ConfigureAwait(false);
}
