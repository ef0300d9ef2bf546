using Holdfast.Storage;

namespace Holdfast.Tests.Admin;

/// <summary>A store whose counts and commits a test decides.</summary>
internal sealed class CountedStore : IEntryStore, IKeyListing
{
    public Func<int, Task<KeyCount>> Count { get; set; } = _ => Task.FromResult(new KeyCount(WriteResult.Ok));

    public WriteResult Commits { get; set; }

    public int CommitCalls { get; private set; }

    public long NowMs => 0;

    public Capabilities Capabilities =>
        IsPlain
            ? new()
            {
                WhyUnsupported = (key, need) => Holdfast.Engines.Cassandra.CassandraLimits.WhyUnsupported(key, need, _ => true),
            }
            : new() { Listing = this };

    /// <summary>A plain one has no features.</summary>
    public bool IsPlain { get; init; }

    public bool CanList => false;

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        CommitCalls++;
        return new(Commits);
    }

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) => new(Count(database));

    public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        new(new KeyPage(WriteResult.Ok, []));
}
