using Holdfast.Cql.Health;

namespace Holdfast.Cql.Coordinators;

/// <summary>
/// Limits the requests of a coordinator to the number that it can serve within the deadline (J. Little's law). With more, an overloaded cluster
/// would serve none in time.
/// </summary>
/// <param name="deadline">How long a request may take.</param>
internal sealed class InFlightLimit(TimeSpan deadline)
{
    /// <summary>The smallest limit. With fewer requests, a coordinator could not show how much it can serve.</summary>
    private const int Min = 64;

    /// <summary>The smallest limit for a coordinator that answers late.</summary>
    private const int MinWhenBusy = 4;

    /// <summary>The share of the deadline that responses may take. Cassandra drops requests that wait for 2 s.</summary>
    private const double DeadlineShare = 2.0 / 3;

    /// <summary>After this time without a response, a coordinator hangs and is not busy.</summary>
    private static readonly TimeSpan s_hangsAfter = TimeSpan.FromMilliseconds(500);

    private readonly SlidingWindow _responses = new(TimeSpan.FromSeconds(3));
    private TimeSpan _lastResponse;

    /// <summary>A request was answered.</summary>
    public void OnResponse(TimeSpan now)
    {
        _responses.Add(now);
        _lastResponse = now;
    }

    /// <summary>The limit, by the best moment of the last three seconds. A short pause does not lower it.</summary>
    /// <param name="now">The time.</param>
    /// <param name="isPrompt">False while the coordinator answers late.</param>
    public int Read(TimeSpan now, bool isPrompt) => Math.Max(
        isPrompt || now - _lastResponse >= s_hangsAfter ? Min : MinWhenBusy, (int)(_responses.MaxRate(now) * deadline.TotalSeconds * DeadlineShare));
}
