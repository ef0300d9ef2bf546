using System.Runtime.InteropServices;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>Chooses the prefixes that are counted under their own name. All others count as <see cref="Rest"/>. It has no clock and no lock.</summary>
internal sealed class HeavyPrefixes
{
    public const string Rest = "other";

    /// <summary>Each one is five series.</summary>
    public const int MaxListed = 32;

    /// <summary>The exporter never frees a series. This is room for all wikis of Wikimedia. Later prefixes count as the rest until a restart.</summary>
    public const int MaxEverListed = 1500;

    public const int MaxCandidates = 1024;

    /// <summary>A prefix needs this share of the requests or of the bytes. Ids that begin alike by chance have far less.</summary>
    private const double MinShare = 0.005;

    /// <summary>A prefix replaces the lightest listed one only if it is so much heavier. Otherwise similar ones would take turns.</summary>
    private const double Advantage = 2;

    /// <summary>A prefix with one request falls below this after five minutes, and is forgotten.</summary>
    private const double MinRequests = 0.01;

    /// <summary>A load fades to a third in this time.</summary>
    private static readonly TimeSpan s_fading = TimeSpan.FromMinutes(1);

    /// <summary>Each replacement starts new series, so a client must not be able to cause many.</summary>
    private static readonly TimeSpan s_betweenReplacements = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, Load> _loads = [];
    private readonly HashSet<string> _listed = [];
    private readonly HashSet<string> _everListed = [];
    private readonly Load _all = new();
    private TimeSpan _fadedAt;
    private TimeSpan _mayReplaceAt;

    public IReadOnlyCollection<string> Listed => _listed;

    public int Candidates => _loads.Count;

    /// <summary>Of about the last minute.</summary>
    public double RequestsPerSecond => _all.Requests / s_fading.TotalSeconds;

    /// <summary>The name under which a prefix is counted now: its own, that of its kind, or <see cref="Rest"/>.</summary>
    public string NameOf(string prefix) =>
        _listed.Contains(prefix) ? prefix
        : PrefixRule.KindOf(prefix) is { } kind && _listed.Contains(kind) ? kind
        : Rest;

    /// <param name="now">The time since the start, by a clock that never goes back.</param>
    public void Add(IReadOnlyCollection<PrefixSample> samples, TimeSpan now)
    {
        var fading = Math.Exp((_fadedAt - now) / s_fading);
        _fadedAt = now;
        foreach (var load in _loads.Values.Append(_all))
        {
            (load.Requests, load.Bytes) = (load.Requests * fading, load.Bytes * fading);
        }

        foreach (var sample in samples)
        {
            _all.Add(sample);
            if (sample.Prefix is not ("" or Rest))
            {
                LoadOf(sample.Prefix).Add(sample);
            }
        }

        ListHeaviest(now);

        // Only what has not got a name of its own counts for its kind.
        foreach (var sample in samples.Where(sample => !_listed.Contains(sample.Prefix)))
        {
            if (PrefixRule.KindOf(sample.Prefix) is { } kind && kind != sample.Prefix)
            {
                LoadOf(kind).Add(sample with { Witnesses = PrefixRule.Proven });
            }
        }
    }

    private Load LoadOf(string prefix) => CollectionsMarshal.GetValueRefOrAddDefault(_loads, prefix, out _) ??= new();

    private void ListHeaviest(TimeSpan now)
    {
        var unlisted = _loads.Keys.Where(prefix => !_listed.Contains(prefix)).OrderByDescending(ShareOf).ToList();
        foreach (var (rank, prefix) in unlisted.Index())
        {
            if (rank >= MaxCandidates || _loads[prefix].Requests < MinRequests)
            {
                _loads.Remove(prefix);
            }
            else if (MayList(prefix) && TryMakeRoomFor(prefix, now))
            {
                _listed.Add(prefix);
                _everListed.Add(prefix);
            }
        }
    }

    private double ShareOf(string prefix) =>
        Math.Max(_loads[prefix].Requests / Math.Max(_all.Requests, 1), _loads[prefix].Bytes / Math.Max(_all.Bytes, 1));

    private bool MayList(string prefix) =>
        ShareOf(prefix) >= MinShare
        && (_everListed.Contains(prefix) || (PrefixRule.MayShow(_loads[prefix].Witnesses) && _everListed.Count < MaxEverListed));

    private bool TryMakeRoomFor(string prefix, TimeSpan now)
    {
        if (_listed.Count < MaxListed)
        {
            return true;
        }

        var lightest = _listed.MinBy(ShareOf)!;
        if (now < _mayReplaceAt || ShareOf(prefix) < Advantage * ShareOf(lightest))
        {
            return false;
        }

        _mayReplaceAt = now + s_betweenReplacements;
        return _listed.Remove(lightest);
    }

    private sealed class Load
    {
        public double Requests { get; set; }

        public double Bytes { get; set; }

        public ulong Witnesses { get; private set; }

        public void Add(in PrefixSample sample)
        {
            Requests += sample.Tally.Requests;
            Bytes += sample.Tally.Bytes;
            Witnesses |= sample.Witnesses;
        }
    }
}
