using Holdfast.Engines.Postgres.Connecting;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>Decides from the answers of all hosts which one gets requests. It has no clock and no lock.</summary>
/// <remarks>
/// An old primary does not know that it was replaced, and a read from it would undo a logout. So the primary is the only host that
/// takes writes and that no promotion has replaced. Instances learn of a change at different moments. To cover that, each one
/// serves only while its news of the other hosts is younger than <see cref="Lease"/>, and uses a new primary only after
/// that time. By then, the others have asked it or are waiting. A host that keeps answering late is not waited for, or a slow
/// standby would stop all requests.
/// <para>
/// With standby reads, no primary commits without a standby. So a promotion alone changes nothing: a primary takes over when a
/// standby follows it, and serves while most hosts are on its timeline. No other primary can get a commit confirmed meanwhile.
/// </para>
/// </remarks>
/// <param name="needsMajority">Whether the primary of three or more hosts is used only while most of them follow it.</param>
internal sealed class Election(IReadOnlyList<HostAddress> addresses, bool needsMajority = false)
{
    public static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// A primary that turns read-only gets no reads for so long. In a blue/green switch, other instances may write to its
    /// successor already, while DNS still leads this one here. Amazon RDS takes up to 5 s for that.
    /// </summary>
    public static readonly TimeSpan ReadOnlyPause = TimeSpan.FromSeconds(10);

    /// <summary>Intervals are counted, not time, so that a pause of this process does not make a host look silent.</summary>
    public const int IntervalsUntilSilent = 5;

    /// <summary>The first question also loads the driver. While no host has answered or failed, a longer wait delays no request.</summary>
    public const int IntervalsUntilSilentAtStart = 25;

    /// <summary>One late interval may be a pause of this process.</summary>
    private const int SlowFrom = 2;
    private const int LatenessMax = 10;

    private readonly int[] _lateness = new int[addresses.Count];
    private readonly HostReport[] _hosts =
    [
        .. addresses.Select(address => new HostReport(address, HostState.Connecting, TimeSpan.Zero, null, null)),
    ];

    /// <summary>For each host, up to when its state is known.</summary>
    private readonly TimeSpan?[] _knownAt = new TimeSpan?[addresses.Count];
    private TimeSpan? _firstPrimaryAt;

    public Succession Succession { get; } = new();

    public IReadOnlyList<HostReport> Hosts => _hosts;

    /// <summary>The host that was last in the state <see cref="HostState.Primary"/>.</summary>
    public int LastPrimary { get; private set; }

    public bool HasPrimary => _hosts[LastPrimary].State == HostState.Primary && !IsIsolated;

    /// <summary>A change takes effect with the next answer of a host.</summary>
    public bool NeedsMajority { get; set; } = needsMajority;

    private bool NeedsFollowers => NeedsMajority && _hosts.Length > 2;

    /// <summary>This instance may be cut off together with the primary. It would then not see the promotion of another host.</summary>
    private bool IsIsolated => !IsFollowedByMost(knownSince: TimeSpan.MinValue);

    /// <param name="askedAt">The answer may be as old as its question.</param>
    public void Answered(int host, HostAnswer answer, TimeSpan askedAt, TimeSpan now)
    {
        if (answer.Timeline == HostAnswer.NoTimeline && _hosts.Length > 1)
        {
            const string Problem =
                "it refuses pg_current_wal_lsn or pg_walfile_name, so an old primary would look like the new one. "
                + "Allow these functions, or give postgres.url the one name that leads to the primary";
            Failed(host, HostState.Down, Problem, now);
            return;
        }

        _hosts[host] = _hosts[host] with
        {
            Answer = answer,
            StandbyName = answer.Replication.OwnName ?? _hosts[host].StandbyName,
            ConfiguredName = answer.ConfiguredName ?? _hosts[host].ConfiguredName,
        };
        _knownAt[host] = askedAt;
        Saw(answer, now);
    }

    public void Failed(int host, HostState state, string? problem, TimeSpan now)
    {
        _hosts[host] = _hosts[host] with { Answer = null };
        _knownAt[host] = now;
        Enter(host, state, problem, now);
        Judge(now);
    }

    /// <summary>Notes at the end of each interval whether the host has answered its last question at once.</summary>
    public void NotePace(int host, bool isLate) =>
        _lateness[host] = Math.Clamp(_lateness[host] + (isLate ? 1 : -1), 0, LatenessMax);

    /// <summary>Notes that the host has left a question unanswered for so many intervals.</summary>
    public void NoteWaiting(int host, int intervals, TimeSpan now)
    {
        NotePace(host, isLate: true);
        bool isStarting = _hosts.All(one => one.State == HostState.Connecting);
        if (intervals >= (isStarting ? IntervalsUntilSilentAtStart : IntervalsUntilSilent))
        {
            Failed(host, HostState.Silent, null, now);
        }
    }

    /// <summary>Notes a server that any connection has led to. If it was promoted, the server in use ends for good.</summary>
    public void Saw(HostAnswer answer, TimeSpan now)
    {
        Succession.NoteStream(answer);
        if (Succession.Current is { } current && answer.Replaces(current) && MayTakeOver(answer))
        {
            Succession.Accept(answer, now);
        }

        Judge(now);
    }

    /// <summary>Returns the host that gets requests now, or null.</summary>
    /// <param name="isWrite">A standby must confirm a write anyway, so a write does not wait for recent news of slow standbys.</param>
    public int? Choose(TimeSpan now, bool isWrite = false)
    {
        int primary = Array.FindIndex(_hosts, host => host.State == HostState.Primary);
        bool isFollowed = IsFollowedByMost(knownSince: isWrite ? TimeSpan.MinValue : now - Lease);
        return primary < 0 || !isFollowed || IsNew(now) || HasJustTurnedReadOnly(now) || FindUnknown(primary, now) is not null
            ? null
            : primary;
    }

    /// <summary>Returns why no host gets requests now, or null.</summary>
    public string? FindObstacle(TimeSpan now)
    {
        int primary = Array.FindIndex(_hosts, host => host.State == HostState.Primary);
        if (primary < 0)
        {
            return $"PostgreSQL has no primary: {string.Join("; ", _hosts.Select(host => $"{host.Address} {host.Describe()}"))}";
        }

        if (FindUnknown(primary, now) is { } unknown)
        {
            return $"{unknown.Address} has not said yet whether it was promoted";
        }

        if (!IsFollowedByMost(knownSince: now - Lease))
        {
            return "too many hosts of PostgreSQL do not answer or are on other timelines, and may have replaced "
                + $"{_hosts[primary].Address} as the primary";
        }

        if (HasJustTurnedReadOnly(now))
        {
            return $"{_hosts[primary].Address} has just become read-only, and its name may be moving to another server";
        }

        return IsNew(now) ? $"{_hosts[primary].Address} has just been found as the primary" : null;
    }

    private bool IsNew(TimeSpan now) => now - (Succession.ChangedAt ?? (_hosts.Length > 1 ? _firstPrimaryAt : null)) < Lease;

    private bool HasJustTurnedReadOnly(TimeSpan now) => now - Succession.ReadOnlySince < ReadOnlyPause;

    /// <param name="knownSince">Older answers of standbys do not count.</param>
    private bool IsFollowedByMost(TimeSpan knownSince)
    {
        if (!NeedsFollowers)
        {
            return true;
        }

        int followers = 0;
        for (int host = 0; host < _hosts.Length; host++)
        {
            if (_hosts[host].Answer is { } answer && Succession.Current is { } primary)
            {
                followers += Succession.IsCurrent(answer) || (answer.MayFollow(primary) && _knownAt[host] >= knownSince) ? 1 : 0;
            }
        }

        return followers > _hosts.Length / 2;
    }

    /// <summary>The primary must have a standby too, because two promotions can give two timelines one number.</summary>
    private bool MayTakeOver(HostAnswer primary) =>
        !NeedsFollowers
        || Succession.IsCurrent(primary)
        || (primary.Replication.Connected != 0 && _hosts.Any(host => host.Answer?.MayFollow(primary) is true));

    /// <summary>The primary needs no recent answer, because each statement checks which server it has reached.</summary>
    private HostReport? FindUnknown(int primary, TimeSpan now)
    {
        for (int host = 0; host < _hosts.Length; host++)
        {
            if (host != primary && (_knownAt[host] is not { } known || (now - known > Lease && _lateness[host] < SlowFrom)))
            {
                return _hosts[host];
            }
        }

        return null;
    }

    /// <summary>Gives each host that answers its state.</summary>
    private void Judge(TimeSpan now)
    {
        List<HostAnswer> contenders = FindContenders();
        string? objection = contenders is [var only] ? Succession.Examine(only) : null;
        if (contenders.Count == 1 && objection is null)
        {
            Succession.Accept(contenders[0], now);
            _firstPrimaryAt ??= now;
        }

        for (int host = 0; host < _hosts.Length; host++)
        {
            if (_hosts[host].Answer is not { } answer)
            {
                continue;
            }

            (HostState state, string? problem) = answer switch
            {
                { Timeline: null } => (HostState.Standby, null),
                _ when !MayTakeOver(answer) && Succession.FindNewerTimeline(answer) is null => (StateWithoutFollower(host), null),
                _ when !contenders.Exists(one => one.StartedAt == answer.StartedAt) => (HostState.Replaced, Advise(answer)),

                // Instances could choose differently between two, so neither is used.
                _ when contenders.Count > 1 => (HostState.Rival, null),
                _ => (objection is null ? HostState.Primary : HostState.Behind, objection),
            };
            Enter(host, state, problem, now);
            LastPrimary = state == HostState.Primary ? host : LastPrimary;
        }

        string Advise(HostAnswer old) =>
            objection is not null ? "it is not used beside a host that takes writes. Keep it, because that host may lack sessions"
            : contenders.Count > 0 ? "stop it, and make it a standby"
            : $"this instance has seen timeline {Succession.FindNewerTimeline(old)}. Make the newer primary reachable. If this one "
                + "is a restore that you want to serve, restart all instances of Holdfast. Sessions that were logged out "
                + $"since it left timeline {old.Timeline} are then back";
    }

    /// <summary>At the start, the primary often answers before its standbys.</summary>
    private HostState StateWithoutFollower(int primary) =>
        _hosts[primary].State == HostState.Connecting && _knownAt.Contains(null) ? HostState.Connecting : HostState.Unfollowed;

    /// <summary>The primaries that no promotion has replaced. One that takes writes goes before those that do not.</summary>
    private List<HostAnswer> FindContenders()
    {
        List<HostAnswer> primaries =
        [
            .. _hosts.Select(host => host.Answer).OfType<HostAnswer>().Where(one => !one.IsStandby && MayTakeOver(one)),
        ];
        List<HostAnswer> contenders =
        [
            .. primaries
                .Where(one => Succession.FindNewerTimeline(one) is null && !primaries.Exists(other => other.Replaces(one)))
                .DistinctBy(one => one.StartedAt),
        ];
        return contenders.Exists(one => !one.IsReadOnly) ? contenders.FindAll(one => !one.IsReadOnly) : contenders;
    }

    private void Enter(int host, HostState state, string? problem, TimeSpan now) =>
        _hosts[host] = _hosts[host] with
        {
            State = state,
            Problem = problem,
            Since = _hosts[host].State == state ? _hosts[host].Since : now,
        };
}
