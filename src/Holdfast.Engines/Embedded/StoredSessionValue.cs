using System.Buffers;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Storage;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded;

/// <summary>A decrypted value. One per thread is kept for reuse: a read from the cache allocates nothing.</summary>
internal sealed class StoredSessionValue : SessionValue
{
    [ThreadStatic]
    private static StoredSessionValue? _reusable;

    private byte[]? _value;
    private int _length;
    private bool _isPooled;
    private int _ttlSecondsLeft;

    public override int Length => ToMemory().Length;

    public override int TtlSecondsLeft => _ttlSecondsLeft;

    /// <summary>The entry as it was read.</summary>
    public EntryState State { get; private set; }

    public override Entry Entry => new(State.Kind, this, State.EndsAtMs, State.Version);

    /// <summary>Returns the result of a read that found these bytes, which is "not found" if the entry has ended.</summary>
    /// <param name="value">Begins with the value.</param>
    /// <param name="isPooled">Whether the array goes back to the shared pool.</param>
    public static EntryResult ResultOf(in EntryState state, byte[] value, int length, bool isPooled, long nowMs)
    {
        long endsAtMs = state.EndsAtMs;
        StoredSessionValue stored = _reusable ?? new StoredSessionValue();
        _reusable = null;
        (stored._value, stored._length, stored._isPooled, stored.State) = (value, length, isPooled, state);
        stored._ttlSecondsLeft = SessionTtl.Until(endsAtMs, nowMs).Seconds;
        if (endsAtMs != 0 && endsAtMs <= nowMs)
        {
            stored.Dispose();
            return new EntryResult(StoreStatus.NotFound) { Expired = state.ToExpired() };
        }

        return new EntryResult(
            StoreStatus.Ok,
            new Entry(state.Kind, stored, endsAtMs, state.Version)
            {
                TtlSeconds = state.Header.TtlSeconds,
                Slack = state.Slack,
                Owners = state.Header.Owners,
            }
        );
    }

    public override ReadOnlyMemory<byte> ToMemory() =>
        _value is null ? throw new ObjectDisposedException(nameof(StoredSessionValue)) : _value.AsMemory(0, _length);

    public override void CopyTo(IBufferWriter<byte> destination) => destination.Write(ToMemory().Span);

    public override bool TryPeek(out ReadOnlySpan<byte> value)
    {
        value = ToMemory().Span;
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        if (_value is not null)
        {
            if (_isPooled)
            {
                ValuePool.Return(_value);
            }

            _value = null;
            _reusable = this;
        }
    }
}
