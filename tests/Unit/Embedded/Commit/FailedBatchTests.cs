using System.Buffers;
using Holdfast.Embedded.Commit;
using Holdfast.Embedded.Renewals;
using Holdfast.Embedded.RocksDb;
using Holdfast.Sessions;
using Xunit;

namespace Holdfast.Embedded.Tests.Commit;

/// <summary>The log reports a failure for a batch. The reopened database has that batch, or has not.</summary>
public sealed class FailedBatchTests
{
    private static readonly WriteResult s_failure = WriteResult.Unavailable("the log cannot be written");

    [Theory]
    [InlineData(ChangeKind.Put, true)]
    [InlineData(ChangeKind.Put, false)]
    [InlineData(ChangeKind.Delete, true)]
    [InlineData(ChangeKind.Delete, false)]
    public async Task Its_requests_learn_whether_they_were_applied(ChangeKind kind, bool isInLog)
    {
        using DataFolder folder = new();
        using RocksDatabase database = RocksDatabase.Open(folder.Data, () => 0, create: true);
        using CommitBatch batch = new(
            new CurrentDatabase(database),
            new ValueCache(1 << 20),
            new RenewalTable(1 << 20),
            null,
            _ => null
        );
        Change change = new(ChangeKind.Put, new("key"u8.ToArray())) { Value = new ReadOnlySequence<byte>("same"u8.ToArray()) };
        batch.Add(new WriteRequest(new[] { change }), nowMs: 1, refusesValues: false);
        database.Write(batch.Writes, sync: false);
        batch.Finish(database);

        batch.Add(new WriteRequest(new[] { change with { Kind = kind } }), nowMs: 1, refusesValues: false);
        if (isInLog)
        {
            database.Write(batch.Writes, sync: false);
        }

        FailedBatch failed = batch.ToFailed();
        batch.Finish(null);
        WriteResult doubt = await failed.ResultOf(WriteResult.Ok, s_failure).Resolve!(CancellationToken.None);
        failed.Resolve(database);

        WriteResult result = await doubt.Resolve!(CancellationToken.None);
        Assert.Equal(isInLog ? WriteResult.Ok : s_failure, result);
        Assert.Null(result.Resolve);
    }
}
