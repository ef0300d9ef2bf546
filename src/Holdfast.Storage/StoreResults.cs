using System.Buffers;

namespace Holdfast.Storage;

/// <summary>The result of a read: the value, or the reason why there is no value.</summary>
/// <param name="Status">How the read ended.</param>
/// <param name="Value">The value, present exactly when <paramref name="Status"/> is <see cref="StoreStatus.Ok"/>; dispose of it.</param>
/// <param name="Reason">For a person: why the storage could not serve. Never holds a key or a value. Null when it could.</param>
public readonly record struct ReadResult(StoreStatus Status, SessionValue? Value = null, string? Reason = null)
{
    /// <summary>There is no live entry under the key.</summary>
    public static ReadResult NotFound => new(StoreStatus.NotFound);

    /// <summary>The value was found.</summary>
    public static ReadResult Found(SessionValue value) => new(StoreStatus.Ok, value);

    /// <summary>The storage cannot serve right now.</summary>
    public static ReadResult Unavailable(string reason) => new(StoreStatus.Unavailable, null, reason);

    /// <inheritdoc cref="WriteResult.IsPermanent"/>
    public bool IsPermanent { get; init; }

    /// <summary>The same as a string without a version.</summary>
    /// <param name="askedAtMs">The time before the read.</param>
    public EntryResult ToEntryResult(long askedAtMs) => Value is { } value
        ? new(StoreStatus.Ok, value.Entry with { EndsAtMs = new SessionTtl(value.TtlSecondsLeft).EndFrom(askedAtMs) })
        : new(Status, Reason: Reason) { IsPermanent = IsPermanent };
}

/// <summary>How a write or a delete ended.</summary>
/// <param name="Status">How the write ended.</param>
/// <param name="Reason">For a person: why the storage could not serve. Never holds a key or a value. Null when it could.</param>
public readonly record struct WriteResult(StoreStatus Status, string? Reason = null)
{
    /// <summary>Done, and as durable as the store promises.</summary>
    public static WriteResult Ok => default;

    /// <summary>There is no live entry to renew.</summary>
    public static WriteResult NotFound => new(StoreStatus.NotFound);

    /// <summary>There is a live entry already.</summary>
    public static WriteResult Exists => new(StoreStatus.Exists);

    /// <summary>The storage cannot serve right now.</summary>
    public static WriteResult Unavailable(string reason) => new(StoreStatus.Unavailable, reason);

    /// <summary>The storage has no room for more.</summary>
    public static WriteResult OutOfSpace(string reason) => new(StoreStatus.OutOfSpace, reason);

    /// <summary>True for a failure that is no outage, such as a damaged entry or a missing right. Waiting would not help.</summary>
    public bool IsPermanent { get; init; }

    /// <summary>True for a permanent failure whose cause is stored data that cannot be read.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>
    /// Set if a failed commit is in doubt: it may have taken effect, in whole or in part. A commit that is
    /// <see cref="StoreStatus.Unavailable"/> and has none has changed nothing that a repeat would change again.
    /// </summary>
    public Resolver? Resolve { get; init; }

    /// <summary>Compares the status and the reason.</summary>
    public bool Equals(WriteResult other) => (Status, Reason) == (other.Status, other.Reason);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Status, Reason);

    /// <inheritdoc cref="IsPermanent"/>
    public static WriteResult Permanent(string reason) => Unavailable(reason) with { IsPermanent = true };

    /// <inheritdoc cref="IsDamaged"/>
    public static WriteResult Damaged(string reason) => Permanent(reason) with { IsDamaged = true };
}

/// <summary>How an operation on a session store ended.</summary>
public enum StoreStatus
{
    /// <summary>Done: the value was read, or the write is durable.</summary>
    Ok,

    /// <summary>There is no live entry under this key.</summary>
    NotFound,

    /// <summary>There is a live entry under this key already, so nothing was written.</summary>
    Exists,

    /// <summary>The storage cannot serve right now; the same request may succeed later.</summary>
    Unavailable,

    /// <summary>The storage has no room for more; reads and deletes may still work.</summary>
    OutOfSpace,
}

/// <summary>Whether a store can serve right now, in the storage's own words.</summary>
/// <param name="CanRead">True when the storage has just answered a read.</param>
/// <param name="Reason">For a person: why reads or writes fail. Null when both work.</param>
public readonly record struct StoreHealth(bool CanRead, string? Reason)
{
    /// <summary>Reads and writes work.</summary>
    public static StoreHealth Healthy => new(true, null);

    /// <summary>True if reads and writes work.</summary>
    public bool IsHealthy => this == Healthy;

    /// <summary>Only reads work, as on a full disk.</summary>
    public static StoreHealth Degraded(string reason) => new(true, reason);

    /// <summary>The storage cannot serve.</summary>
    public static StoreHealth Unhealthy(string reason) => new(false, reason);
}

/// <summary>
/// A value that is still in the store's memory, such as a cache, a pinned block or a received frame. The caller copies the value once, into
/// the response, and then disposes it.
/// </summary>
/// <remarks>Use a value from one thread at a time. Do not use a disposed one: its memory may contain another value.</remarks>
public abstract class SessionValue : IDisposable
{
    /// <summary>The value's length in bytes.</summary>
    public abstract int Length { get; }

    /// <summary>Seconds until the entry expires, rounded up, at least 1; zero if the entry never expires.</summary>
    public abstract int TtlSecondsLeft { get; }

    /// <summary>The entry that the read has returned with this value. The default fits a store without versions.</summary>
    public virtual Entry Entry => new(EntryKind.Bytes, this, EndsAtMs: 0, Version: 0);

    /// <summary>Copies the value to <paramref name="destination"/>, which then has advanced by <see cref="Length"/>.</summary>
    public abstract void CopyTo(IBufferWriter<byte> destination);

    /// <summary>The value in one piece, until it is disposed. A store that has it so does not copy it.</summary>
    public virtual ReadOnlyMemory<byte> ToMemory()
    {
        ArrayBufferWriter<byte> copy = new(Math.Max(Length, 1));
        CopyTo(copy);
        return copy.WrittenMemory;
    }

    /// <summary>The bytes where they already are, until the value is disposed. False if only a copy could give them.</summary>
    public virtual bool TryPeek(out ReadOnlySpan<byte> value)
    {
        value = default;
        return false;
    }

    /// <summary>Copies the value into new memory.</summary>
    public ReadOnlySpan<byte> Copy()
    {
        ArrayBufferWriter<byte> copy = new();
        CopyTo(copy);
        return copy.WrittenSpan;
    }

    /// <summary>Gives the bytes back to the store.</summary>
    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Gives the bytes back to the store; called once.</summary>
    protected virtual void Dispose(bool disposing) { }
}
