namespace Holdfast.Transactions.Logouts;

/// <summary>Bounds the room of final tombstones. Beyond its budget for an hour, a tombstone lasts only a minute. Thread-safe.</summary>
/// <remarks>A stranger can make and end any number of guests' sessions. So the sessions of users have a budget of their own.</remarks>
/// <param name="storeBytes">The bound on the store's size; 0 for none.</param>
internal sealed class TombstoneBudget(TimeSpan ttl, long storeBytes)
{
    private const int MostPerHour = 500_000;

    /// <summary>A stored tombstone takes about 100 bytes. So both budgets of two hours take at most a hundredth of a bounded store.</summary>
    private const int StoreBytesPerTombstone = 40_000;

    private static readonly TimeSpan s_beyondBudget = TimeSpan.FromMinutes(1);

    private readonly long _perHour = storeBytes > 0 ? Math.Min(storeBytes / StoreBytesPerTombstone, MostPerHour) : MostPerHour;
    private readonly Lock _lock = new();
    private long _hour;
    private long _ofUsers;
    private long _ofOthers;

    public TimeSpan TtlFor(bool hasUser, long nowMs)
    {
        lock (_lock)
        {
            return ttl <= s_beyondBudget || UsedBy(hasUser, nowMs) < _perHour ? ttl : s_beyondBudget;
        }
    }

    /// <summary>Call this for each tombstone that was committed.</summary>
    public void Count(bool hasUser, long nowMs)
    {
        lock (_lock)
        {
            UsedBy(hasUser, nowMs)++;
        }
    }

    private ref long UsedBy(bool hasUser, long nowMs)
    {
        if (nowMs / TimeSpan.MillisecondsPerHour is var hour && hour > _hour)
        {
            (_hour, _ofUsers, _ofOthers) = (hour, 0, 0);
        }

        return ref hasUser ? ref _ofUsers : ref _ofOthers;
    }
}
