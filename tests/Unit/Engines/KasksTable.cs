using Holdfast.Cassandra;
using Holdfast.Sessions;

namespace Holdfast.Tests.Engines;

/// <summary>Sessions in memory as entries, with the limits and the messages of Kask's table.</summary>
internal sealed class KasksTable(ISessionStore sessions, TimeProvider time) : IEntryStore
{
    private readonly PlainEntryStore _entries = new(sessions, time);

    public long NowMs => _entries.NowMs;

    public Capabilities Capabilities { get; } =
        new() { WhyUnsupported = (key, need) => CassandraLimits.WhyUnsupported(key, need, _ => true) };

    public StoreTraits Traits => StoreTraits.OfTextTable;

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        _entries.ReadAsync(key, cancellationToken);

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        _entries.CommitAsync(changes, cancellationToken);

    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        sessions.CheckHealthAsync(cancellationToken);
}
