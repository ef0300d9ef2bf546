using System.Runtime.CompilerServices;

namespace Holdfast.Sessions;

/// <summary>The entries of an <see cref="ISessionStore"/> that a user of the library has written. No engine needs it.</summary>
/// <remarks>
/// A renewal ends up to a tenth later than it asks. Entries have no versions: a condition about the basis counts as checked by the read that
/// gave the basis.
/// </remarks>
/// <param name="sessions">The store.</param>
/// <param name="time">Turns ends into lives and back.</param>
public sealed class PlainEntryStore(ISessionStore sessions, TimeProvider time) : IEntryStore
{
    private static readonly Limitation s_limitation = new(
        $"this store has only sessions, and cannot serve {Limitation.Asked}",
        "Use a store that implements IEntryStore."
    );

    /// <inheritdoc/>
    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public bool IsPlain => true;

    /// <inheritdoc/>
    public bool KeepsDefaultLife => true;

    Capabilities IEntryStore.Capabilities { get; } =
        new() { WhyUnsupported = static (_, need) => need == Need.Key ? null : s_limitation };

    StoreTraits IEntryStore.Traits { get; } = StoreTraits.OfTextTable with { KeepsDefaultTtl = true };

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        long nowMs = NowMs;
        return (await sessions.GetAsync(key, cancellationToken).ConfigureAwait(false)).ToEntryResult(nowMs);
    }

    /// <inheritdoc/>
    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        changes.Length == 1
            ? ApplyAsync(changes.Span[0], cancellationToken)
            : OneByOne.CommitAsync(this, changes, ApplyAsync, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        sessions.CheckHealthAsync(cancellationToken);

    /// <inheritdoc/>
    public TFeature? GetFeature<TFeature>()
        where TFeature : class => sessions as TFeature;

    private async ValueTask<WriteResult> SetAsync(Change put, SessionTtl ttl, CancellationToken cancellationToken) =>
        await put.RunLastCheckAsync(this, cancellationToken).ConfigureAwait(false)
        ?? await sessions.SetAsync(put.Key, put.Value, ttl, cancellationToken).ConfigureAwait(false);

    private ValueTask<WriteResult> ApplyAsync(Change change, CancellationToken cancellationToken)
    {
        SessionKey key = change.Key;
        SessionTtl life = SessionTtl.Until(change.EndsAtMs, NowMs);
        return change switch
        {
            { Kind: ChangeKind.Flush } or { EntryKind: not EntryKind.Bytes } => throw new NotSupportedException(
                "The store has only sessions."
            ),
            { Kind: ChangeKind.Put, Condition: Condition.Absent } => sessions.SetIfAbsentAsync(
                key,
                change.Value,
                life,
                cancellationToken
            ),
            { Kind: ChangeKind.Put, Condition: Condition.Present } => sessions.SetIfPresentAsync(
                key,
                change.Value,
                life,
                cancellationToken
            ),
            { Kind: ChangeKind.Put } => SetAsync(change, life, cancellationToken),
            { Kind: ChangeKind.Delete, Condition: Condition.Present } => sessions.DeleteIfPresentAsync(key, cancellationToken),
            { Kind: ChangeKind.Delete } => sessions.DeleteAsync(key, cancellationToken),
            { Kind: ChangeKind.Renew, Condition: Condition.Present } => sessions.TouchAsync(key, life, cancellationToken),
            { Kind: ChangeKind.Renew } => sessions.RenewAsync(key, change.Basis.Value, life, cancellationToken),
            _ => this.CheckAsync(change, cancellationToken),
        };
    }
}
