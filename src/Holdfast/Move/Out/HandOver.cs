using StackExchange.Redis;

namespace Holdfast.Move.Out;

/// <summary>The terms on which Redis gets keys after the switch. ledger.lua applies them.</summary>
/// <param name="Epoch">The latest <see cref="Evictions.Epoch"/> that the caller knows.</param>
/// <param name="Restores">True to write a key again that Redis may have evicted.</param>
/// <param name="IsForWrite">True if a client is about to change the keys. They are never restored afterwards.</param>
internal sealed record HandOver(long Epoch = 0, bool Restores = false, bool IsForWrite = false)
{
    /// <summary>In later phases, a missing key can be the logout of a web server that uses Redis directly.</summary>
    public static HandOver In(DepartureState state, bool isForWrite) =>
        new(state.Epoch, Restores: state.Phase == DeparturePhase.HandingOver, isForWrite);

    /// <param name="terms">Null for a mirror.</param>
    public static RedisValue[] Encode(HandOver? terms) =>
        terms is null ? [false, 0, false, false] : [true, terms.Epoch, terms.Restores, terms.IsForWrite];
}
