using Holdfast.Engines.Cassandra.Cql.Execution;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>How the newest attempts at one coordinator have ended: for each kind of request, and for each kind in the ranges that it was asked for.</summary>
internal sealed class LatestOutcomes
{
    /// <summary>A large ring has more ranges than slots. A range then takes the slot of another one, about which nothing is known any more.</summary>
    private const int RangeSlots = 256;

    private readonly LatestOutcome[] _byKind = new LatestOutcome[RequestKinds.Count];
    private readonly (int Key, LatestOutcome Outcome)[] _byRange = new (int, LatestOutcome)[RangeSlots];

    public void Served(CqlAttempt attempt, TimeSpan now)
    {
        bool isRescue = attempt.Request is { Attempts: > 1 };
        _byKind[(int)attempt.Kind].Served(attempt.Sent, isRescue, now);
        SlotOf(attempt).Served(attempt.Sent, isRescue, now);
    }

    /// <summary>An attempt has failed, or is late.</summary>
    public void NotServed(CqlAttempt attempt)
    {
        _byKind[(int)attempt.Kind].NotServed(attempt.Sent);
        SlotOf(attempt).NotServed(attempt.Sent);
    }

    public LatestOutcome Of(RequestKind kind) => _byKind[(int)kind];

    public LatestOutcome Of(RequestKind kind, ReplicaSetId set)
    {
        int key = kind.KeyWith(set);
        return _byRange[key % RangeSlots].Key == key ? _byRange[key % RangeSlots].Outcome : default;
    }

    private ref LatestOutcome SlotOf(CqlAttempt attempt)
    {
        int key = attempt.Kind.KeyWith(attempt.Set);
        ref (int Key, LatestOutcome Outcome) slot = ref _byRange[key % RangeSlots];
        if (slot.Key != key)
        {
            slot = (key, default);
        }

        return ref slot.Outcome;
    }
}

/// <summary>The newest attempt that was served, and the newest one that was not.</summary>
internal struct LatestOutcome
{
    private TimeSpan _unservedSent;
    private TimeSpan _rescuedAt;

    /// <summary>When the last response came.</summary>
    public TimeSpan ServedAt { get; private set; }

    /// <summary>When the newest served attempt was sent.</summary>
    public TimeSpan ServedSent { get; private set; }

    public void Served(TimeSpan sent, bool isRescue, TimeSpan now)
    {
        (ServedAt, ServedSent) = (now, TimeSpan.Max(ServedSent, sent));
        _rescuedAt = isRescue ? now : _rescuedAt;
    }

    /// <summary>True if it has served a request after this moment that another attempt had not, and its newest attempt was served too.</summary>
    public readonly bool RescuesSince(TimeSpan moment) =>
        _rescuedAt > TimeSpan.Max(moment, TimeSpan.Zero) && !FailsSince(TimeSpan.Zero);

    public void NotServed(TimeSpan sent) => _unservedSent = TimeSpan.Max(_unservedSent, sent);

    /// <summary>True if an attempt that was sent at this moment or later has failed or is late, and no newer one was served.</summary>
    public readonly bool FailsSince(TimeSpan moment) => _unservedSent >= moment && _unservedSent > ServedSent;
}
