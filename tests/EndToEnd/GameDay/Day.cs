using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.GameDay.Users;
using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.RealNodes;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>Plays events before the users of some frameworks. Each event gets new processes of the applications and new users.</summary>
/// <param name="pause">The time between two pages of an active user.</param>
internal sealed class Day(TimeSpan pause) : IDisposable
{
    public const int DefaultAttempts = 6;

    private readonly List<(Framework Framework, Application Application)> _applications = [];
    private int _httpUsers;

    /// <summary>How often an event is played at most, if the machine stands still each time.</summary>
    public int Attempts { get; init; } = DefaultAttempts;

    /// <summary>
    /// Whether the store gets the processors first, as on a machine of its own. Otherwise a hundred busy workers of the applications can
    /// delay a reply past a timeout. Only for a day that runs alone: other tests would starve the applications.
    /// </summary>
    public bool StoreComesFirst { get; init; }

    /// <summary>How long the users browse on after an event, so that a false alarm for lost users has the time to appear.</summary>
    public TimeSpan AlarmWait { get; init; }

    public async Task AddAsync(IEnumerable<Framework> frameworks)
    {
        foreach (Framework framework in frameworks)
        {
            Application application = await framework.Create(new Uri("redis://127.0.0.1:0")); // each event has its own store
            application.Setup = framework.Setup;
            application.HasLowPriority = StoreComesFirst;
            application.Workers = Crowd.ActiveUsers + 8; // also for the latecomers, and for a login
            _applications.Add((framework, application));
        }
    }

    public Task<string[]> ReadVersionsAsync() =>
        Task.WhenAll(
            _applications.Select(async one => $"{one.Framework.Title}: {await one.Framework.ReadVersions(one.Application)}")
        );

    /// <summary>Plays an event on servers of its own.</summary>
    public Task<EventResult> PlayAsync(Event happening) => RepeatAsync(happening, async () =>
        {
            await using IStore store = happening.CreateStore();
            await store.StartAsync();
            return await PlayOnceAsync(happening, store);
        });

    /// <summary>Plays an event on servers that run. The event must leave them as they were.</summary>
    public Task<EventResult> PlayAsync(Event happening, IStore store) =>
        RepeatAsync(happening, () => PlayOnceAsync(happening, store));

    public void Dispose() => _applications.ForEach(one => one.Application.Dispose());

    private async Task<EventResult> WatchAsync(Event happening, IStore store, Dictionary<string, Crowd> crowds)
    {
        using StallWatch watch = new(); // from before the logins, because a stall can leave an instance out of the pool
        await Task.WhenAll(crowds.Values.Select(crowd => crowd.LogInAsync(hasLeavers: happening.HasLogoutsThroughout)));
        await store.AfterLoginsAsync();
        await Task.WhenAll(crowds.Values.Select(crowd => crowd.BrowseAsync(happening.PageTimeout)));

        TimeSpan began = RunClock.Now;
        var fault = happening.Happen(store);
        await Task.WhenAll([
            fault,
            AdmitLatecomersAsync(),
            .. crowds.Values.Where(_ => happening.HasLogoutsThroughout).Select(crowd => crowd.KeepLoggingOutAsync(fault)),
        ]);
        await Task.WhenAll(crowds.Values.Select(crowd => crowd.RecoverAsync()));
        await RunClock.WaitAsync((await store.ReadStatusesAsync()).Length > 0 ? AlarmWait.TotalSeconds : 0);
        var statuses = await store.ReadStatusesAsync();

        Outcome[] outcomes = await Task.WhenAll(crowds.Values.Select(crowd => crowd.EndAsync()));
        return new EventResult(happening, began, crowds.Keys.Zip(outcomes).ToDictionary(), watch.Stall)
        {
            Proxy = await store.ReadProxyAsync(),
            Alarms = [.. statuses.Select(status => status.Users!.Loss?.Summary).OfType<string>()],
        };

        async Task AdmitLatecomersAsync()
        {
            if (happening.MustBeOverAfter is { } over)
            {
                await RunClock.WaitAsync(over.TotalSeconds);
                foreach (Crowd crowd in crowds.Values)
                {
                    crowd.AdmitLatecomers();
                }
            }
        }
    }

    /// <summary>Plays the event again if it has broken a promise about pages while the machine stood still.</summary>
    private async Task<EventResult> RepeatAsync(Event happening, Func<Task<EventResult>> play)
    {
        for (int attempt = 1; ; attempt++)
        {
            EventResult result = await play();
            if (
                result.Stall is not { } stall
                || !result.Disruptions.Any()
                || result.Losses.Any()
                || result.FalseAlarms.Any()
                || attempt == Attempts
            )
            {
                return result;
            }

            TestContext.Current.SendDiagnosticMessage(
                $"{happening.Name} is repeated, because the machine stood still for {stall.TotalSeconds:F1} s: {string.Join("; ", result.Disruptions)}"
            );
        }
    }

    private async Task<EventResult> PlayOnceAsync(Event happening, IStore store)
    {
        Dictionary<string, Crowd> crowds = CreateCrowds(store, pause * happening.PauseFactor);
        try
        {
            _applications.ForEach(one => one.Application.Store = store.Redis);
            await Task.WhenAll(_applications.Select(one => one.Application.StartAsync()));
            return await WatchAsync(happening, store, crowds);
        }
        finally
        {
            await Task.WhenAll(crowds.Values.Select(crowd => crowd.DisposeAsync().AsTask()));
            _applications.ForEach(one => one.Application.Stop());
        }
    }

    private Dictionary<string, Crowd> CreateCrowds(IStore store, TimeSpan userPause)
    {
        Dictionary<string, Crowd> crowds = _applications.ToDictionary(
            one => one.Framework.Title,
            one => new Crowd(() => new BrowserUser(new Browser(one.Application.Address), store.Balancer), userPause)
        );
        if (store.Sessions is { } sessions)
        {
            crowds[EventResult.Http] = new Crowd(
                () => new HttpUser(new Uri(sessions, $"user-{Interlocked.Increment(ref _httpUsers)}")),
                userPause
            );
        }

        return crowds;
    }
}
