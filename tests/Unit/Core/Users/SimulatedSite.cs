using Holdfast.Sessions;
using Holdfast.Tests.Health;
using Holdfast.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Tests.Users;

/// <summary>Users, bots, a cache and up to three instances, in simulated time. The seed chooses the kind of site.</summary>
internal sealed class SimulatedSite : IDisposable
{
    private static readonly Framework[] s_frameworks =
    [
        new("Express", "sess:", Renews: true, KeepsId: false),
        new("PHP", "PHPREDIS_SESSION:", Renews: true, KeepsId: true),
        new("Django", ":1:django.contrib.sessions.cache", Renews: false, KeepsId: false),
        new("Rails", "_session_id:2::", Renews: true, KeepsId: false),
        new("Laravel", "laravel_database_laravel_cache_:", Renews: true, KeepsId: true),
    ];

    private readonly MeasuredMeters _meters = new();
    private readonly PriorityQueue<Action, long> _due = new();
    private readonly Random _random;
    private readonly Framework _framework;
    private readonly int _pagesPerVisit;
    private readonly bool _isSticky;
    private readonly string[] _cached;

    public SimulatedSite(int seed)
    {
        _random = new(seed);
        (_framework, UsualUsers, GapSeconds) = (Pick(s_frameworks), Pick(100, 100, 100, 300, 3_000), Pick(2, 10, 30));
        GapSeconds = UsualUsers > 300 ? 30 : GapSeconds;
        (_pagesPerVisit, _isSticky, Prefix) = (Pick(10, 30, 200), Pick(true, false), _framework.Prefix);
        Instances = [.. Enumerable.Range(0, Pick(1, 1, 2, 2, 3)).Select(_ => StartInstance())];
        (_cached, CacheDatabase) = ([.. Enumerable.Range(0, Pick(50, 5_000)).Select(_ => NewId())], Pick(0, 1));
        Arrive(UsualUsers);
        Repeat(() => (double)UsualUsers / _pagesPerVisit / GapSeconds, () => Arrive(1));
        Repeat(() => BotsPerSecond, () => LoadSession(Pick(Instances), NewId()));
        Repeat(() => 10, UseCache);
    }

    public SimulatedStorage Storage { get; } = new();

    public UserWatch[] Instances { get; }

    public List<User> Users { get; } = [];

    public int UsualUsers { get; }

    /// <summary>The mean time between two pages of a user.</summary>
    public int GapSeconds { get; }

    public int CacheDatabase { get; }

    public string CachePrefix { get; set; } = "cache:";

    public string Prefix { get; set; }

    public int Database { get; set; }

    public int TtlSeconds { get; set; } = 7_200;

    public double BotsPerSecond { get; set; } = 1;

    /// <summary>Whether each page also asks for a cart that nobody has.</summary>
    public bool AsksForCart { get; set; }

    /// <summary>Whether each page also uses a short-lived cache entry whose name says "session".</summary>
    public bool CachesAccounts { get; set; }

    /// <summary>Null while the balancer uses all instances.</summary>
    public int? OnlyInstance { get; set; }

    public long OutageUntilMs { get; set; }

    public bool DropsCookies { get; set; }

    public UserLoss? Alarm => Instances.Select(instance => instance.Read().Loss).FirstOrDefault(loss => loss is not null);

    public T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    public User[] HalfOfUsers() => [.. Users.OrderBy(_ => _random.Next()).Take((Users.Count + 1) / 2)];

    public SessionKey KeyOf(string? id) => SimulatedStorage.KeyOf(Database, Prefix + id);

    public UserWatch StartInstance() =>
        new(Storage, TimeSpan.FromHours(1), _meters, TimeProvider.System, NullLogger.Instance)
        {
            Sample = new((ulong)_random.NextInt64()),
        };

    public void Arrive(int count)
    {
        for (; count > 0; count--)
        {
            User user = new() { Instance = _random.Next(Instances.Length) };
            Users.Add(user);
            After(GapSeconds, () => LoadPage(user));
        }
    }

    public void Leave(User user, bool logsOut)
    {
        user.HasLeft = Users.Remove(user);
        if (logsOut && user.Cookie is { } id)
        {
            if (Storage.Traits.HasOtherWriters)
            {
                Storage.Entries.Remove(KeyOf(id));
            }

            Storage.Delete(InstanceOf(user), KeyOf(id));
            After(0.3, () => LoadSession(InstanceOf(user), id));
        }
    }

    /// <summary>Ends early at an alarm. Returns the seconds that have passed.</summary>
    public async Task<int> RunAsync(int seconds)
    {
        var passed = 0;
        for (; passed < seconds && Alarm is null; passed++)
        {
            var endMs = Storage.NowMs + 1_000;
            while (_due.TryPeek(out _, out var atMs) && atMs < endMs)
            {
                Storage.NowMs = atMs;
                _due.Dequeue()();
            }

            Storage.NowMs = endMs;
            foreach (var instance in Instances)
            {
                await instance.History.TryWriteQueuedAsync(default);
                await instance.TickAsync(default);
            }
        }

        return passed;
    }

    public override string ToString() =>
        $"{_framework.Name}, {UsualUsers} users, {_pagesPerVisit} pages {GapSeconds} s apart, {Instances.Length} instances, sticky {_isSticky}";

    public void Dispose() => _meters.Dispose();

    private string NewId() => _random.GetHexString(32, lowercase: true);

    private UserWatch InstanceOf(User user) =>
        Instances[OnlyInstance ?? (_isSticky ? user.Instance : _random.Next(Instances.Length))];

    private void After(double meanSeconds, Action action) =>
        _due.Enqueue(action, Storage.NowMs + 1 - (long)(1000 * meanSeconds * Math.Log(1 - _random.NextDouble())));

    private void Repeat(Func<double> perSecond, Action action) => After(1 / perSecond(), () =>
        {
            action();
            Repeat(perSecond, action);
        });

    private void LoadPage(User user)
    {
        if (user.HasLeft)
        {
            return;
        }

        var (instance, pauseSeconds) = (InstanceOf(user), (double)GapSeconds);
        if (Storage.NowMs < OutageUntilMs)
        {
            instance.NoteTrouble([KeyOf(user.Cookie ?? NewId())], hasFailed: true, TimeSpan.FromSeconds(1));
            user.Cookie = DropsCookies ? null : user.Cookie;
        }
        else if (user.Cookie is null)
        {
            Storage.Set(instance, KeyOf(user.Cookie = NewId()), TtlSeconds);
            pauseSeconds = 0.5; // the redirect after the login
        }
        else if (LoadSession(instance, user.Cookie))
        {
            if (_random.Next(_pagesPerVisit) == 0)
            {
                Leave(user, logsOut: _random.Next(3) == 0);
            }
        }
        else
        {
            user.Cookie = null;
        }

        After(pauseSeconds, () => LoadPage(user));
    }

    private bool LoadSession(UserWatch instance, string id)
    {
        Storage.Set(instance, KeyOf($"{id}_LOCK"), 30);
        var isFound = Storage.Get(instance, KeyOf(id));
        if (AsksForCart)
        {
            After(0.05, () => Storage.Get(instance, SimulatedStorage.KeyOf(Database, $"cart:{id}")));
        }

        var account = SimulatedStorage.KeyOf(Database, $"session-account:{id[..8]}");
        if (isFound && CachesAccounts && !Storage.Get(instance, account))
        {
            Storage.Set(instance, account, 20);
        }

        if (isFound ? _framework.Renews : _framework.KeepsId)
        {
            Storage.Set(instance, KeyOf(id), TtlSeconds);
        }

        Storage.Delete(instance, KeyOf($"{id}_LOCK"));
        return isFound;
    }

    private void UseCache()
    {
        var (instance, index) = (Pick(Instances), (int)(_cached.Length * Math.Pow(_random.NextDouble(), 3)));
        var key = SimulatedStorage.KeyOf(CacheDatabase, CachePrefix + _cached[index]);
        var isCounter = index % 5 == 0;
        if (!Storage.Get(instance, key) || isCounter || _random.Next(20) == 0)
        {
            Storage.Set(
                instance,
                key,
                (index % 3) switch
                {
                    0 => 5,
                    1 => 60,
                    _ => 3_600,
                },
                isCounter ? KeyWrite.Edit : KeyWrite.Save
            );
        }
    }

    public sealed class User
    {
        public int Instance { get; set; }

        public string? Cookie { get; set; }

        public bool HasLeft { get; set; }
    }

    /// <param name="KeepsId">Whether it saves an empty session under an id that it has missed.</param>
    private sealed record Framework(string Name, string Prefix, bool Renews, bool KeepsId);
}
