using Holdfast.Sessions;

namespace Holdfast.Tests.Admin;

/// <summary>A store whose counts and commits a test decides.</summary>
internal sealed class CountedStore : IEntryStore, IKeyListing
{
    public Func<int, Task<KeyCount>> Count { get; set; } = _ => Task.FromResult(new KeyCount(WriteResult.Ok));

    public WriteResult Commits { get; set; }

    public int CommitCalls { get; private set; }

    public long NowMs => 0;

    /// <summary>A plain one has no features.</summary>
    public bool IsPlain { get; init; }

    public bool KeepsDefaultLife => false;

    public bool CanList => false;

    public Limitation? WhyUnsupported(SessionKey key, Need need) =>
        IsPlain ? Cassandra.CassandraLimits.WhyUnsupported(key, need, _ => true) : null;

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        CommitCalls++;
        return new(Commits);
    }

    public TFeature? GetFeature<TFeature>()
        where TFeature : class => IsPlain ? null : this as TFeature;

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) => new(Count(database));

    public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
