namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>A peak-sensitive moving average of latencies: a slower one is taken over at once, faster ones decay in.</summary>
/// <remarks>As Finagle's load balancer has it (twitter/finagle, PeakEwma.scala).</remarks>
/// <param name="decay">After which the past counts for 1/e.</param>
internal sealed class PeakEwma(TimeSpan decay)
{
    /// <summary>Below it the series is exact to 2e-10, and takes a tenth of the time of the exponential: requests come close together.</summary>
    private const double SmallMax = 0.001;

    private double _ticks;
    private TimeSpan _at;

    public void Add(TimeSpan latency, TimeSpan now)
    {
        if (latency.Ticks > _ticks)
        {
            _ticks = latency.Ticks;
        }
        else
        {
            double weight = Kept(now);
            _ticks = (_ticks * weight) + (latency.Ticks * (1 - weight));
        }

        _at = now;
    }

    /// <summary>A request failed. That is no measurement of the latency. The average stays as it was after the last request.</summary>
    public void Failed(TimeSpan now) => _at = now;

    /// <summary>The average; zero before the first latency. It fades with time, so that a slow coordinator is tried again.</summary>
    public TimeSpan Read(TimeSpan now) => TimeSpan.FromTicks((long)(_ticks * Kept(now)));

    private double Kept(TimeSpan now)
    {
        double past = (double)(now - _at).Ticks / decay.Ticks;
        return past < SmallMax ? 1 - past + (past * past / 2) : Math.Exp(-past);
    }
}

/// <summary>
/// Whether a coordinator responds promptly. It does not after ten late responses in a row, and does again after eleven prompt ones.
/// </summary>
internal sealed class Promptness
{
    /// <summary>If one node of three hangs, a third of the responses of the two others is late. They have to stay below this.</summary>
    private const double LateFrom = 0.65;

    private const double LateWeight = 0.1;
    private const double PromptWeight = 0.04;

    /// <summary>Older responses do not count.</summary>
    private static readonly TimeSpan s_forgotAfter = TimeSpan.FromSeconds(10);

    private double _late;
    private TimeSpan _at;

    /// <summary>A request was answered in time, or is late. Each request counts once.</summary>
    public void Add(bool isLate, TimeSpan now)
    {
        _late += isLate ? LateWeight * (1 - _late) : -PromptWeight * _late;
        _at = now;
    }

    /// <summary>True unless many of the latest answers were late.</summary>
    public bool IsPrompt(TimeSpan now) => _late < LateFrom || now - _at > s_forgotAfter;
}
