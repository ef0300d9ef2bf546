using System.Runtime.InteropServices;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>The sums of each listed prefix and of the rest, since the start and for the last minute. It has no clock and no lock.</summary>
/// <remarks>
/// A count stays under the name that its prefix had at the time. So no sum ever falls, and a prefix that is listed again goes on from its
/// old sum. Each time is that since the start, by a clock that never goes back.
/// </remarks>
internal sealed class PrefixLedger
{
    private readonly Dictionary<string, PrefixTally> _totals = [];
    private readonly Dictionary<(long Second, string Name), PrefixTally> _recent = [];

    public HeavyPrefixes Heavy { get; } = new();

    public void Add(IReadOnlyCollection<PrefixSample> samples, TimeSpan now)
    {
        Heavy.Add(samples, now);
        foreach (var sample in samples)
        {
            var name = Heavy.NameOf(sample.Prefix);
            CollectionsMarshal.GetValueRefOrAddDefault(_totals, name, out _) += sample.Tally;
            CollectionsMarshal.GetValueRefOrAddDefault(_recent, ((long)now.TotalSeconds, name), out _) += sample.Tally;
        }

        var firstSecond = (long)(now - WriterWindow.LengthAt(now)).TotalSeconds;
        foreach (var key in _recent.Keys.Where(key => key.Second < firstSecond).ToList())
        {
            _recent.Remove(key);
        }
    }

    public List<(string Name, PrefixTally Tally)> ReadTotals() =>
        [.. Heavy.Listed.Append(HeavyPrefixes.Rest).Select(name => (name, _totals.GetValueOrDefault(name)))];

    /// <summary>Covers the same time as the report of the writers.</summary>
    /// <param name="now">That of the last <see cref="Add"/>.</param>
    public PrefixReport ReadRecent(TimeSpan now) =>
        PrefixReport.Of(_recent.Select(one => (one.Key.Name, one.Value)), WriterWindow.LengthAt(now));
}
