using Holdfast.Postgres.Connecting;

namespace Holdfast.Postgres.Hosts;

/// <summary>Decides from the answers of all hosts which one gets requests. It has no clock and no lock.</summary>
/// <remarks>
/// An old primary does not know that it was replaced, and a read from it would undo a logout. So the primary is the host with
/// the highest timeline that was ever seen. Instances learn of a promotion at different moments. To cover that, each one
/// serves only while its news of the other hosts is younger than <see cref="Lease"/>, and uses a new primary only after
/// that time. By then, the others have asked it or are waiting. A host that keeps answering late is not waited for, or a slow
/// standby would stop all requests.
/// </remarks>
internal sealed class Election(IReadOnlyList<HostAddress> addresses)
{
    public static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(500);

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
    private TimeSpan _timelineSince;

    /// <summary>The highest one so far; 0 before any primary has answered.</summary>
    public long Timeline { get; private set; }

    public IReadOnlyList<HostReport> Hosts => _hosts;

    /// <param name="askedAt">The answer may be as old as its question.</param>
    public void Answered(int host, HostAnswer answer, TimeSpan askedAt, TimeSpan now)
    {
        _hosts[host] = _hosts[host] with { Answer = answer, Problem = null };
        _knownAt[host] = askedAt;
        Saw(answer.Timeline ?? 0, now);
    }

    public void Failed(int host, HostState state, string? problem, TimeSpan now)
    {
        _hosts[host] = _hosts[host] with { Answer = null, Problem = problem };
        _knownAt[host] = now;
        Enter(host, state, now);
        Judge(now);
    }

    /// <summary>Notes at the end of each interval whether the host has answered its last question at once.</summary>
    public void NotePace(int host, bool isLate) =>
        _lateness[host] = Math.Clamp(_lateness[host] + (isLate ? 1 : -1), 0, LatenessMax);

    /// <summary>Notes a timeline from any source, such as the answer to a read.</summary>
    public void Saw(long timeline, TimeSpan now)
    {
        if (timeline > Timeline)
        {
            (Timeline, _timelineSince) = (timeline, now);
        }

        Judge(now);
    }

    /// <summary>Returns the host that gets requests now, or null.</summary>
    public int? Choose(TimeSpan now)
    {
        int primary = Array.FindIndex(_hosts, host => host.State == HostState.Primary);
        return primary < 0 || IsNew(now) || FindUnknown(primary, now) is not null ? null : primary;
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

        return IsNew(now) ? $"{_hosts[primary].Address} has just been found as the primary" : null;
    }

    private bool IsNew(TimeSpan now) => _hosts.Length > 1 && now - _timelineSince < Lease;

    /// <summary>The primary needs no recent answer, because each statement checks its timeline.</summary>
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
        int primaries = _hosts
            .Where(host => host.Answer?.Timeline == Timeline)
            .DistinctBy(host => host.Answer!.StartedAt)
            .Count();
        for (int host = 0; host < _hosts.Length; host++)
        {
            if (_hosts[host].Answer is { } answer)
            {
                Enter(host, StateOf(answer, primaries), now);
            }
        }
    }

    private HostState StateOf(HostAnswer answer, int primaries)
    {
        if (answer.Timeline != Timeline)
        {
            return answer.Timeline is null ? HostState.Standby : HostState.Replaced;
        }

        // Instances could choose differently between two, so neither is used.
        return primaries == 1 ? HostState.Primary : HostState.Rival;
    }

    private void Enter(int host, HostState state, TimeSpan now)
    {
        if (_hosts[host].State != state)
        {
            _hosts[host] = _hosts[host] with { State = state, Since = now };
        }
    }
}
