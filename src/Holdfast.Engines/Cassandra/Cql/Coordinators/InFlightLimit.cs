using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>
/// Limits the requests of a coordinator to the number that it can serve within the deadline (J. Little's law). With more, an overloaded cluster
/// would serve none in time.
/// </summary>
/// <remarks>
/// Cassandra also works on requests whose client has given up. The limit costs a little under a mild overload: if a simulated
/// cluster can serve 500 requests a second and gets 700, a service built like Kask serves 2 % more.
/// </remarks>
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

    private static readonly TimeSpan s_quickBelow = TimeSpan.FromMilliseconds(500);

    private readonly SlidingWindow _served = new(TimeSpan.FromSeconds(3));
    private TimeSpan _lastResponse;
    private TimeSpan _lastQuickResponse;

    /// <summary>A request was served in time.</summary>
    public void OnResponse(TimeSpan latency, TimeSpan now)
    {
        _served.Add(now);
        _lastResponse = now;
        _lastQuickResponse = latency < s_quickBelow ? now : _lastQuickResponse;
    }

    /// <summary>A response came after its request was given up. It does not count as served, so late responses lower the limit.</summary>
    public void OnLateResponse(TimeSpan now) => _lastResponse = now;

    /// <summary>
    /// The limit. While responses are quick, it follows the peak rate, and so grows fast. Otherwise it follows the mean rate, because an overloaded
    /// Cassandra responds in bursts.
    /// </summary>
    /// <param name="now">The time.</param>
    /// <param name="isPrompt">False while the coordinator answers late.</param>
    public int Read(TimeSpan now, bool isPrompt)
    {
        double rate = isPrompt || now - _lastQuickResponse < s_hangsAfter ? _served.MaxRate(now) : _served.MeanRate(now);
        int min = isPrompt || now - _lastResponse >= s_hangsAfter ? Min : MinWhenBusy;
        return Math.Max(min, (int)(rate * deadline.TotalSeconds * DeadlineShare));
    }
}
