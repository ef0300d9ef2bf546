using System.Collections.Concurrent;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>What the users of one service saw in one scene.</summary>
internal sealed class Tally
{
    /// <summary>Of every request, also the failed ones.</summary>
    public ConcurrentQueue<double> Milliseconds { get; } = new();

    public ConcurrentQueue<string> Failed { get; } = new();

    /// <summary>Answers that miss an acknowledged write: an older value, a second owner of a lock, a number given twice.</summary>
    public ConcurrentQueue<string> Stale { get; } = new();

    /// <summary>What no scene excuses, such as the value of another key.</summary>
    public ConcurrentQueue<string> Wrong { get; } = new();

    /// <summary>The latency that this share of the requests did not exceed.</summary>
    public double Percentile(double share) => Milliseconds.Order().ElementAt((int)Math.Ceiling(share * Milliseconds.Count) - 1);

    /// <summary>The broken promises, if the service is Holdfast.</summary>
    public IEnumerable<string> Problems(Scene scene, bool isAtomic)
    {
        IEnumerable<string> problems = Wrong;
        if (!scene.MayBeStale)
        {
            problems = problems.Concat(Stale);
        }

        if (!isAtomic || !scene.AtomicMayFail)
        {
            return problems.Concat(Failed);
        }

        return Failed.Count == Milliseconds.Count ? problems.Append("no request was served") : problems;
    }
}
