using Holdfast.Lab.Storage;
using Xunit;

namespace Holdfast.Lab.Tests.Storage;

public sealed class ReplicaStoreTests
{
    private static readonly Guid Table = new(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);

    [Fact]
    public void A_full_disk_refuses_writes_and_serves_reads()
    {
        var store = new ReplicaStore(CommitLogSync.Periodic);
        store.Apply(Write(1, timestamp: 1), At(0));
        store.Fill();
        Assert.Equal(WriteOutcome.DiskFull, store.Apply(Write(1, timestamp: 2), At(1)));
        Assert.Equal(WriteOutcome.DiskFull, store.Truncate(Table));
        Assert.Equal(1, TimestampOf(store, 1));

        store.Free();
        Assert.Equal(WriteOutcome.Applied, store.Apply(Write(1, timestamp: 2), At(2)));
        Assert.Equal(2, TimestampOf(store, 1));
    }

    [Fact]
    public void A_loss_of_power_undoes_what_the_log_had_not_synced_and_nothing_else()
    {
        var store = new ReplicaStore(CommitLogSync.Periodic);
        store.Apply(Write(1, timestamp: 1), At(3));
        store.Apply(Write(2, timestamp: 1), At(9));
        store.Apply(Write(1, timestamp: 2), At(11));
        store.Apply(Write(1, timestamp: 3), At(12));
        store.Apply(Write(3, timestamp: 1), At(13));

        Assert.Equal(3, store.LosePower(At(14)));
        Assert.Equal(1, TimestampOf(store, 1));
        Assert.Equal(1, TimestampOf(store, 2));
        Assert.Null(store.Read(Table, Key(3)));
        Assert.Equal(0, store.LosePower(At(14)));
    }

    [Fact]
    public void A_log_synced_with_every_write_loses_nothing()
    {
        var store = new ReplicaStore(CommitLogSync.EveryWrite);
        store.Apply(Write(1, timestamp: 1), At(1));
        Assert.Equal(0, store.LosePower(At(1)));
        Assert.Equal(1, TimestampOf(store, 1));
    }

    [Fact]
    public void A_clean_stop_syncs_the_log()
    {
        var store = new ReplicaStore(CommitLogSync.Periodic);
        store.Apply(Write(1, timestamp: 1), At(1));
        store.Sync(At(2));
        Assert.Equal(0, store.LosePower(At(3)));
        Assert.Equal(1, TimestampOf(store, 1));
    }

    [Fact]
    public void A_truncated_table_stays_empty_after_a_loss_of_power()
    {
        var store = new ReplicaStore(CommitLogSync.Periodic);
        store.Apply(Write(1, timestamp: 1), At(1));
        store.Apply(Write(1, timestamp: 2), At(2));
        store.Truncate(Table);
        Assert.Equal(0, store.LosePower(At(3)));
        Assert.Null(store.Read(Table, Key(1)));
    }

    [Fact]
    public void A_snapshot_is_not_touched_by_later_writes()
    {
        var store = new ReplicaStore(CommitLogSync.Periodic);
        store.Apply(Write(1, timestamp: 1), At(1));
        var snapshot = store.TakeSnapshot();
        store.Apply(Write(1, timestamp: 9), At(2));
        store.Apply(Write(2, timestamp: 9), At(2));
        var partition = Assert.Single(Assert.Single(snapshot.Tables).Table.Scan());
        Assert.Equal(1, partition.Rows[0].Cells[0].Timestamp);
    }

    [Fact]
    public void A_scan_goes_round_the_ring_by_token()
    {
        var store = new ReplicaStore(CommitLogSync.Periodic);
        foreach (byte key in new byte[] { 3, 1, 2 })
        {
            store.Apply(Write(key, timestamp: 1), At(0));
        }

        Assert.Equal([-3, -2, -1], store.Scan(Table).Select(p => p.Key.Token));
        store.Apply(Write(4, timestamp: 1), At(0));
        Assert.Equal([-4, -3, -2, -1], store.Scan(Table).Select(p => p.Key.Token));
        Assert.Empty(store.Scan(Guid.Empty));
    }

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);

    private static PartitionKey Key(byte key) => new([key], -key);

    private static Mutation Write(byte key, long timestamp) =>
        new(Table, new PartitionData(
            Key(key), Deletion.None, [new Row([], Liveness.Live(timestamp), Deletion.None, [Cell.Live(0, timestamp, [key])])]));

    private static long? TimestampOf(ReplicaStore store, byte key) => store.Read(Table, Key(key))?.Rows[0].Cells[0].Timestamp;
}
