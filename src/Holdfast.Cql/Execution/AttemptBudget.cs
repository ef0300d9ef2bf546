using Holdfast.Cql.Health;

namespace Holdfast.Cql.Execution;

/// <summary>
/// A token bucket for attempts that make replicas do a request's work again: retries, speculative attempts and repeats alike. Each request
/// adds a part of a token, each extra attempt takes a token, and a request that is served returns one.
/// </summary>
/// <remarks>
/// So the way around one sick coordinator costs nothing, however many requests take it, and only attempts that were in vain empty the bucket.
/// Not thread-safe.
/// </remarks>
/// <param name="tokensPerSecond">The tokens that are added even without requests.</param>
internal sealed class AttemptBudget(double tokensPerSecond)
{
    /// <summary>
    /// The tokens that a request adds. At 10 requests a second, the rest of the way to 1.5 attempts for a request is needed for probes and for
    /// <see cref="QuietCapacity"/>.
    /// </summary>
    private const double Share = 1.0 / 6;

    /// <summary>The tokens of a quiet instance. They let a single request try again until its deadline.</summary>
    private const double QuietCapacity = 12;

    /// <summary>A request's further attempts leave so many tokens to the second attempts of others, which are more likely to help.</summary>
    private const double KeptForSecondAttempts = 2;

    /// <summary>For each recent request, the overdraft of a range that is served again. The requests of one second can then go on together.</summary>
    private const double OverdraftShare = 0.5;

    /// <summary>The bucket also holds the shares of the requests of the last two seconds, in which a sick coordinator is usually ejected.</summary>
    private readonly SlidingWindow _requests = new(TimeSpan.FromSeconds(2));

    private double _tokens = QuietCapacity;
    private TimeSpan _filledAt;
    private TimeSpan _rescuedAt;

    /// <summary>How far the bucket may be overdrawn. It does not shrink during a debt, because that would take back the tokens that come in.</summary>
    private double _overdraft;

    /// <summary>A new request.</summary>
    /// <param name="now">The time.</param>
    /// <param name="isSent">False if it fails without an attempt. Another request may then use that attempt.</param>
    public void Request(TimeSpan now, bool isSent)
    {
        _requests.Add(now);
        _tokens += isSent ? Share : 1;
    }

    /// <summary>True if a request may have one more attempt.</summary>
    /// <param name="now">The time.</param>
    /// <param name="yields">True if the request has had its second attempt, and leaves the last tokens to others.</param>
    public bool HasRoom(TimeSpan now, bool yields = false) => Remaining(now) >= 1 + (yields ? KeptForSecondAttempts : 0);

    /// <summary>True if an attempt that is very likely to be served may overdraw the bucket.</summary>
    /// <remarks>
    /// Keys that hang while others are served use up the overdraft before their fault ends. So as much again is kept until extra attempts are
    /// seen to help.
    /// </remarks>
    /// <param name="now">The time.</param>
    /// <param name="lastSent">When the request's newest attempt was sent.</param>
    public bool HasOverdraft(TimeSpan now, TimeSpan lastSent) =>
        Remaining(now) + (_overdraft * (_rescuedAt > lastSent ? 2 : 1)) >= 1;

    /// <summary>A request that needed an extra attempt was served.</summary>
    public void Rescued(TimeSpan now) => _rescuedAt = now;

    /// <summary>True if requests compete for the tokens, so that each of them can expect only one.</summary>
    public bool IsScarce(TimeSpan now) => Remaining(now) < QuietCapacity / 2;

    public void Take() => _tokens--;

    public void Add(double tokens) => _tokens += tokens;

    /// <summary>The tokens; negative while the bucket is overdrawn.</summary>
    public double Remaining(TimeSpan now)
    {
        double requests = _requests.Sum(now);
        double capacity = QuietCapacity + (requests * Share);
        _tokens = Math.Min(capacity, _tokens + ((now - _filledAt).TotalSeconds * tokensPerSecond));
        _overdraft = Math.Max(QuietCapacity + (requests * OverdraftShare), _tokens < 0 ? _overdraft : 0);
        _filledAt = now;
        return _tokens;
    }
}
