using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Engines.Cassandra;

/// <summary>
/// What the deletes of users and canaries show about EACH_QUORUM: it works, a data centre is away, or it is forbidden.
/// </summary>
internal sealed class DeleteReach(TimeProvider time, ILogger logger)
{
    // An operator may allow the level at any time.
    private static readonly TimeSpan s_askAgainAfter = TimeSpan.FromMinutes(1);

    // Without a delete for this long, nothing is known about the other data centres.
    private static readonly TimeSpan s_missHoldsFor = TimeSpan.FromMinutes(30);

    private volatile Failure? _last;
    private int _isRefusalLogged;

    /// <summary>Why the cluster refuses the level; null if it does not.</summary>
    public string? Refusal => _last is { IsRefusal: true } last ? last.Reason : null;

    /// <summary>True while deletes do not try the level, because the cluster has just refused it.</summary>
    public bool IsForbidden => _last is { IsRefusal: true } last && time.GetElapsedTime(last.At) < s_askAgainAfter;

    /// <summary>True while another data centre misses deletes.</summary>
    public bool IsDataCenterAway => _last is { IsRefusal: false } last && time.GetElapsedTime(last.At) < s_missHoldsFor;

    /// <summary>Takes the result of a delete at EACH_QUORUM. Returns true if a delete at LOCAL_QUORUM must follow.</summary>
    public bool NeedsFallback(in CqlResult everywhere)
    {
        if (everywhere.Outcome == CqlOutcome.Success)
        {
            _last = null;
        }

        return everywhere.Outcome is not (CqlOutcome.Success or CqlOutcome.Cancelled or CqlOutcome.OutOfSpace);
    }

    /// <summary>
    /// A delete succeeded at LOCAL_QUORUM after this result. So the level was the cause of a refusal,
    /// whatever words the server has for it.
    /// </summary>
    public void FellBack(in CqlResult everywhere)
    {
        if (everywhere.Outcome == CqlOutcome.Overloaded) // that is no evidence about other data centres
        {
            return;
        }

        bool isRefusal = everywhere.Outcome == CqlOutcome.Refused;
        Failure failure = new(isRefusal, everywhere.Reason ?? "no reason given", time.GetTimestamp());
        _last = failure;
        if (failure.IsRefusal && Interlocked.Exchange(ref _isRefusalLogged, 1) == 0)
        {
            logger.Found(Check.Deletes, Describe(failure.Reason));
        }
    }

    /// <summary>The warning about a <see cref="Refusal"/>.</summary>
    public static string Describe(string refusal) =>
        $"the cluster refuses deletes at EACH_QUORUM ({refusal}), so they use LOCAL_QUORUM "
        + "and do not wait for other data centres; allow the level, or set cassandra.delete_consistency to local_quorum";

    private sealed record Failure(bool IsRefusal, string Reason, long At);
}
