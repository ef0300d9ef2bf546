using Holdfast.Move.Old;

namespace Holdfast.Move;

/// <summary>What a move out knows of the evictions of its Redis. A key that Redis had in an earlier epoch may be gone.</summary>
/// <param name="Run">The process of Redis.</param>
/// <param name="Counter">Its <c>evicted_keys</c>, which a restart and <c>CONFIG RESETSTAT</c> clear.</param>
/// <param name="Epoch">Grows whenever Redis may have evicted a key.</param>
/// <param name="SinceSwitch">The keys that Redis has evicted as the source of truth.</param>
internal sealed record Evictions(string Run, long Counter, bool CanEvict, long Epoch, long SinceSwitch)
{
    /// <param name="before">Null at the first look.</param>
    /// <param name="redis">The default sections of an <c>INFO</c> that was sent after <paramref name="before"/> was known.</param>
    public static Evictions Observe(Evictions? before, OldInfo redis, bool hasSwitched)
    {
        Evictions now = new(redis.Run, redis.EvictedKeys, redis.CanEvict, Epoch: redis.EvictedKeys, SinceSwitch: 0);
        if (before is null)
        {
            return now;
        }

        var isCleared = now.Run != before.Run || now.Counter < before.Counter;
        var evicted = isCleared ? now.Counter : now.Counter - before.Counter;
        var mayHaveMissedSome = isCleared && before.CanEvict;
        return now with
        {
            Epoch = before.Epoch + evicted + (mayHaveMissedSome ? 1 : 0),
            SinceSwitch = before.SinceSwitch + (hasSwitched ? evicted : 0),
        };
    }
}
