namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>
/// The numbers of coordinator health, with the reason beside each. They are defaults of a design, not of a protocol; changing one
/// calls for a measurement.
/// </summary>
public sealed record HealthOptions
{
    /// <summary>Decide and report everything, act on nothing: for a first deployment.</summary>
    public bool Observe { get; init; }

    /// <summary>The evidence that ejects a coordinator.</summary>
    internal IReadOnlyCollection<StateChangeReason> EjectFor { get; init; } =
    [
        StateChangeReason.Bootstrapping, StateChangeReason.AttributableFailures, StateChangeReason.ContradictedUnavailable,
        StateChangeReason.ContradictedTimeout, StateChangeReason.ContradictedShare, StateChangeReason.ProbeContradicted,
    ];

    /// <summary>The number of coordinators that stay in service whatever the evidence is.</summary>
    internal int KeptUp { get; init; } = 1;

    /// <summary>Contradicted Unavailables within <see cref="ContradictionWindow"/> that eject: one may be a race with a
    /// replica's restart, two are not.</summary>
    public int ContradictedUnavailables { get; init; } = 2;

    /// <summary>Contradicted attempt timeouts within <see cref="ContradictionWindow"/> that eject: a timeout is weaker
    /// evidence than a response, so one more.</summary>
    public const int ContradictedTimeouts = 3;

    /// <summary>The share of a coordinator's requests that must time out before it is ejected. Only requests for the same replica sets count, from
    /// the first timeout on. A healthy coordinator on a slow machine still serves most of its requests, and a coordinator without a network
    /// serves no request.</summary>
    public const double TimeoutShare = 1.0 / 3;

    /// <summary>How often a withheld ejection is reported.</summary>
    public static readonly TimeSpan WithheldInterval = TimeSpan.FromSeconds(10);

    /// <summary>How long a contradiction counts towards an ejection.</summary>
    public static readonly TimeSpan ContradictionWindow = TimeSpan.FromSeconds(5);

    /// <summary>Failures in a row, plainly the coordinator's own, that eject.</summary>
    public int AttributableFailures { get; init; } = 5;

    /// <summary>Requests within <see cref="ShareWindow"/> before the contradicted share is judged at all.</summary>
    public const int ShareRequests = 20;

    /// <summary>The contradicted share that ejects.</summary>
    public const double Share = 0.5;

    /// <summary>The share ejects only while the median share of the other coordinators is at most this. Otherwise the cluster fails.</summary>
    public const double ShareOfOthers = 0.1;

    /// <summary>The time for <see cref="ShareRequests"/> and <see cref="Share"/>.</summary>
    public static readonly TimeSpan ShareWindow = TimeSpan.FromSeconds(10);

    /// <summary>Failed probes in a row that eject, if another coordinator served the same keys.</summary>
    public const int ContradictedProbes = 2;

    /// <summary>Good probe rounds in a row that lead from Probation to Up; doubled at every repeat up to
    /// <see cref="ProbationRoundsMax"/>. With 0, a coordinator is Up as soon as it is connected.</summary>
    public int ProbationRounds { get; init; } = 3;

    /// <summary>The most rounds that repeats can require: 20 rounds of half a second keep a flapping host out for 10 s.</summary>
    public const int ProbationRoundsMax = 20;

    /// <summary>The good rounds must span at least this long: a node that sees its peers for a moment is not back.</summary>
    public static readonly TimeSpan ProbationSpan = TimeSpan.FromSeconds(3);

    /// <summary>The same after Down, where caches are cold and gossip is young.</summary>
    public static readonly TimeSpan ProbationSpanAfterDown = TimeSpan.FromSeconds(10);

    /// <summary>The shortest stay in Ejected.</summary>
    public static readonly TimeSpan EjectedMin = TimeSpan.FromSeconds(2);

    /// <summary>Up for this long forgives the repeats.</summary>
    public static readonly TimeSpan Forgiveness = TimeSpan.FromMinutes(10);

    /// <summary>How long a coordinator takes from <see cref="SlowStartFrom"/> to its full share.</summary>
    public static readonly TimeSpan SlowStart = TimeSpan.FromSeconds(30);

    /// <summary>The share a coordinator starts with.</summary>
    public double SlowStartFrom { get; init; } = 0.1;

    /// <summary>How fast a peak of latency fades in the choice of a coordinator: a pause of one collection must not keep traffic
    /// away for long.</summary>
    public static readonly TimeSpan LatencyDecay = TimeSpan.FromSeconds(2);

    /// <summary>How recent a success must be for a coordinator to count as demonstrably serving: one late probe round of
    /// an idle Up coordinator (5 s + 20 % + its timeout) must not lapse.</summary>
    public static readonly TimeSpan SuccessWindow = TimeSpan.FromSeconds(8);

    /// <summary>The first reconnection's longest wait; doubled at every failure.</summary>
    public TimeSpan ReconnectMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest wait between two reconnections.</summary>
    public TimeSpan ReconnectMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The wait between two reconnections while requests wait for a range that no coordinator serves.</summary>
    internal TimeSpan ReconnectInNeed { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>A response that takes longer is late. Only a coordinator that another one beats by so much is at fault for a timeout.</summary>
    public TimeSpan LateAfter { get; init; } = TimeSpan.FromMilliseconds(80);

    /// <summary>Time for one probe.</summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Between two probe rounds in Probation, and between the first ones in Ejected.</summary>
    public static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Between two probe rounds in Up, and the longest in Ejected.</summary>
    public static readonly TimeSpan ProbeIntervalMax = TimeSpan.FromSeconds(5);

    /// <summary>How far a probe's moment is spread, as a fraction, so that instances do not probe in step.</summary>
    public const double ProbeJitter = 0.2;

    /// <summary>Up to so many replica sets are all covered by every probe round; beyond, the coverage rotates. 0 sends no probes.</summary>
    public int ProbeCoverage { get; init; } = 64;

    /// <summary>
    /// Requests per probe of a coordinator in service, because a served request proves the same as a probe. An idle coordinator gets one probe
    /// in each round.
    /// </summary>
    public const int RequestsPerProbe = 100;
}
