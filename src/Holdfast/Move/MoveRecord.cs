using System.Text.Json;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Reads and changes the <see cref="MoveState"/> in the new store, one step at a time.</summary>
/// <param name="onRead">Gets the state after each step, before the next one begins.</param>
internal sealed class MoveRecord(IEntryStore store, Action<MoveState?> onRead) : IDisposable
{
    private readonly RecordStore _records = new(store);
    private readonly SemaphoreSlim _turn = new(1);
    private volatile MoveState? _current;
    private long _readAtMs;

    /// <summary>As last read; null without a move.</summary>
    public MoveState? Current => _current;

    /// <summary>The time since <see cref="Current"/> was read.</summary>
    public long AgeMs => Math.Abs(_records.NowMs - Volatile.Read(ref _readAtMs));

    /// <inheritdoc cref="UpdateAsync"/>
    public Task<MoveState?> ReadAsync(CancellationToken cancellationToken) => UpdateAsync(state => state, cancellationToken);

    /// <summary>Returns the state that is stored in the end.</summary>
    /// <param name="change">Returns its argument to change nothing. It runs again if another instance was faster.</param>
    /// <exception cref="StoreFailedException">The new store failed.</exception>
    public async Task<MoveState?> UpdateAsync(Func<MoveState?, MoveState?> change, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var askedAtMs = _records.NowMs;
            var next = await _records.UpdateAsync(RecordFamilies.Move.Key, record => Decide(record, change), cancellationToken);
            onRead(_current = next);
            Volatile.Write(ref _readAtMs, askedAtMs);
            return next;
        }
        catch (StoreFailedException damage) when (damage.IsDamaged)
        {
            // A caller would take damage of the state for damage of the key that it copies.
            throw StoreFailedException.Of(damage.Result with { IsDamaged = false });
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private static MoveState Parse(byte[] value)
    {
        try
        {
            return JsonSerializer.Deserialize(value, MoveStateJson.Default.MoveState)!;
        }
        catch (JsonException)
        {
            throw new StoreFailedException(
                "the state of the move cannot be read: a later version of Holdfast may have written it"
            );
        }
    }

    /// <summary>
    /// A failover, a truncated table or a late write can undo a step. After the change-over that would bring old sessions back, so this
    /// instance writes again what it knows.
    /// </summary>
    private bool HasGoneBack(MoveState? stored) =>
        (_current is { Phase: > MovePhase.Forwarding, HasSource: true } known && (stored is null || stored.Phase < known.Phase))
        || (_current is { Out: { } left } && (_current.IsMovingOut || stored?.Out is not null) && left.IsLaterThan(stored?.Out));

    private (MoveState? Next, Change? Change) Decide(OwnRecord record, Func<MoveState?, MoveState?> change)
    {
        var stored = record.Bytes is null ? null : Parse(record.Bytes);
        var known = HasGoneBack(stored) ? _current : stored;
        var next = change(known);

        // A move only goes forward. Only one that still forwards can be forgotten.
        Invariant.Check(known is not { HasSource: true } || (next?.Phase ?? MovePhase.Forwarding) >= known.Phase);
        Invariant.Check(known is not { IsMovingOut: true } || !known.Out!.IsLaterThan(next?.Out));
        return ReferenceEquals(next, stored) ? (next, null)
            : next is null ? (next, record.Remove())
            : (next, record.Replace(JsonSerializer.SerializeToUtf8Bytes(next, MoveStateJson.Default.MoveState), endsAtMs: 0));
    }
}
