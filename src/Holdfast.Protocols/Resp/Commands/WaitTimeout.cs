using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>How long WAIT may block. An instance answers by then, and until then a proxy does not take its silence for a hang.</summary>
public static class WaitTimeout
{
    /// <summary>For an operator who has turned <c>redis.storage_wait</c> off.</summary>
    private const double LeastLimitMs = 1000;

    public static TimeSpan Of(Arguments wait, TimeSpan storageWait)
    {
        var limitMs = Math.Max(storageWait.TotalMilliseconds, LeastLimitMs);
        return TimeSpan.FromMilliseconds(Integers.Parse(wait[2].Span) is > 0 and var asked ? Math.Min(asked, limitMs) : limitMs);
    }
}
