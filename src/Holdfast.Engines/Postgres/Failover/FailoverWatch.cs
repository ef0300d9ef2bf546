using System.Diagnostics.Metrics;
using Holdfast.Engines.Postgres.Hosts;

namespace Holdfast.Engines.Postgres.Failover;

/// <summary>Asks Patroni and etcd every few seconds whether a failover would work. It changes nothing there. Thread-safe.</summary>
internal sealed class FailoverWatch : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(3);

    private readonly FailoverQuestions _questions;
    private readonly Func<IReadOnlyList<HostReport>> _readHosts;
    private readonly Action<bool> _noteStrictMode;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _watching;

    /// <summary>The last round of each Patroni, and the timestamp at which this instance first saw it.</summary>
    private readonly Dictionary<string, (long Round, long SeenAt)> _rounds = [];

    private volatile FailoverObstacle? _obstacle = new("patroni", "Patroni has not answered yet", "Ask again in a moment");

    /// <param name="questions">This takes them over.</param>
    /// <param name="noteStrictMode">Gets <see cref="PatroniSettings.IsStrict"/> whenever the leader tells it. So the last value holds through a failover.</param>
    public FailoverWatch(
        FailoverQuestions questions,
        Func<IReadOnlyList<HostReport>> readHosts,
        Action<bool> noteStrictMode,
        TimeProvider time
    )
    {
        (_questions, _readHosts, _noteStrictMode, _time) = (questions, readHosts, noteStrictMode, time);
        _watching = Task.Run(WatchAsync);
    }

    /// <summary>Null if a failover would work.</summary>
    public FailoverObstacle? Obstacle => _obstacle;

    /// <param name="watch">Null if there is none. The series are 0 then.</param>
    public static void Export(FailoverWatch? watch, Meter meter) =>
        meter.CreateObservableGauge(
            "holdfast_postgres_failover_unready",
            () =>
                FailoverRule.Causes.Select(cause => new Measurement<int>(
                    watch?.Obstacle?.Cause == cause ? 1 : 0,
                    KeyValuePair.Create<string, object?>("cause", cause)
                )),
            description: "1 if Patroni could not fail over now, by cause: disk, etcd, patroni, paused, leader, standby or "
                + "settings. Needs postgres.patroni_port"
        );

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _watching;
        _closing.Dispose();
        _questions.Dispose();
    }

    private async Task WatchAsync()
    {
        while (!_closing.IsCancellationRequested)
        {
            _obstacle = FailoverRule.Judge(await AskAsync(_closing.Token));
            await Task.Delay(s_interval, _time, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<FailoverFacts> AskAsync(CancellationToken closing)
    {
        var hosts = _readHosts();
        var etcd = _questions.AskEtcdAsync(closing);
        var members = await Task.WhenAll(hosts.Select(host => _questions.AskPatroniAsync(host.Address.Name, closing)));
        var settings = members.FirstOrDefault(one => one.IsLeader) is { } leader
            ? await _questions.AskSettingsAsync(leader.Host, closing)
            : null;
        if (settings is not null)
        {
            _noteStrictMode(settings.IsStrict);
        }

        return new([.. members.Select(WithIdleTime)], await etcd)
        {
            PinnedHosts = [.. hosts.Where(host => host.Answer is { HasPinnedStandbys: true }).Select(host => host.Address.Name)],
            FreeBytes = FailoverQuestions.ReadFreeBytes(),
            Settings = settings,
        };
    }

    private PatroniAnswer WithIdleTime(PatroniAnswer answer)
    {
        if (!_rounds.TryGetValue(answer.Host, out var last) || last.Round != answer.LastRound)
        {
            _rounds[answer.Host] = last = (answer.LastRound, _time.GetTimestamp());
        }

        return answer with
        {
            IdleFor = _time.GetElapsedTime(last.SeenAt),
        };
    }
}
