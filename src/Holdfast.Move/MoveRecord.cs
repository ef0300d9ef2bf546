using System.Text.Json;
using Holdfast.Move.Old;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>Reads and changes the <see cref="MoveState"/> in the new store, one step at a time.</summary>
/// <param name="onRead">Gets the state after each step, before the next one begins.</param>
internal sealed class MoveRecord(IEntryStore store, Action<MoveState?> onRead) : IDisposable
{
    private static readonly SessionKey s_key = new("\0holdfast-move"u8.ToArray());

    private readonly SemaphoreSlim _turn = new(1);
    private volatile MoveState? _current;
    private long _readAtMs;

    /// <summary>As last read; null without a move.</summary>
    public MoveState? Current => _current;

    /// <summary>The time since <see cref="Current"/> was read.</summary>
    public long AgeMs => Math.Abs(store.NowMs - Volatile.Read(ref _readAtMs));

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
            while (true)
            {
                var askedAtMs = store.NowMs;
                var read = await store.ReadAsync(s_key, cancellationToken);

                // A caller would take damage of the state for damage of the key that it copies.
                var stored = StoreFailedException.IsOk(read.Result with { IsDamaged = false }) ? Parse(read.Entry!.Value) : null;
                var next = change(HasGoneBack(stored) ? _current : stored);
                if (ReferenceEquals(next, stored) || await TryWriteAsync(read.Entry, next, cancellationToken))
                {
                    onRead(_current = next);
                    Volatile.Write(ref _readAtMs, askedAtMs);
                    return next;
                }
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private static MoveState Parse(Entry entry)
    {
        using var value = entry.Value;
        try
        {
            return JsonSerializer.Deserialize(value.ToMemory().Span, MoveStateJson.Default.MoveState)!;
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

    private async Task<bool> TryWriteAsync(Entry? basis, MoveState? next, CancellationToken cancellationToken)
    {
        Change write = new(
            next is null ? ChangeKind.Delete : ChangeKind.Put,
            s_key,
            basis is null ? Condition.Absent : Condition.SameValue
        )
        {
            Basis = basis ?? default,
            Value = next is null ? default : new(JsonSerializer.SerializeToUtf8Bytes(next, MoveStateJson.Default.MoveState)),
        };
        return StoreFailedException.IsOk(await store.CommitAsync(new[] { write }, cancellationToken));
    }
}
