using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// A token bucket for attempts that make replicas do a request's work again: retries, speculative attempts and repeats alike. Each request
/// adds a part of a token, and each extra attempt takes a token.
/// </summary>
/// <remarks>
/// The bucket holds a reserve, and the shares of the requests of the last two seconds, in which a sick coordinator is usually ejected.
/// Not thread-safe.
/// </remarks>
/// <param name="share">The part of a token that a request adds.</param>
internal sealed class AttemptBudget(double share)
{
    private readonly SlidingWindow _requests = new(TimeSpan.FromSeconds(2));

    private double _tokens = double.PositiveInfinity;
    private TimeSpan _filledAt;

    /// <summary>A new request.</summary>
    /// <param name="now">The time.</param>
    /// <param name="isSent">False if it fails without an attempt. Another request may then use that attempt.</param>
    public void Request(TimeSpan now, bool isSent)
    {
        _requests.Add(now);
        _tokens += isSent ? share : 1;
    }

    public void Take() => _tokens--;

    public void Add(double tokens) => _tokens += tokens;

    /// <summary>The tokens that are left. A new bucket is full.</summary>
    public double Remaining(TimeSpan now, Reserve reserve)
    {
        double refill = (now - _filledAt).TotalSeconds * reserve.TokensPerSecond;
        _tokens = Math.Min(_tokens + refill, reserve.Tokens + (_requests.Sum(now) * share));
        _filledAt = now;
        return _tokens;
    }
}

/// <summary>The tokens that an <see cref="AttemptBudget"/> can hold without recent requests, and the tokens that time adds to it.</summary>
internal readonly record struct Reserve(double Tokens, double TokensPerSecond);
