using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Testing.Recordings;
using Holdfast.Tests.Health;
using Holdfast.Watching;

namespace Holdfast.Tests.Watching;

/// <summary>Users, bots, a cache, three web servers and up to three instances, in simulated time. The seed chooses the kind of site.</summary>
internal sealed class SimulatedSite : IDisposable
{
    private readonly MeasuredMeters _meters = new();
    private readonly PriorityQueue<Action, long> _due = new();
    private readonly Random _random;
    private readonly double _spread;
    private readonly int _pagesPerVisit;
    private readonly bool _isSticky;
    private readonly bool _spreadsOverInstances;
    private readonly bool _redirects;
    private readonly bool _isNamed;
    private readonly string[] _cached;

    public SimulatedSite(int seed)
    {
        _random = new(seed);
        (Framework, UsualUsers) = (
            Recording.Simulated[seed % Recording.Simulated.Count],
            (int)(20 * Math.Pow(30, _random.NextDouble()))
        );
        (PauseSeconds, _spread, _pagesPerVisit) = (_random.Next(20, 61), Pick(0.6, 0.8, 1), Pick(10, 30, 100));
        (_isSticky, _spreadsOverInstances, _redirects) = (Pick(true, false, false), Pick(true, false), Pick(true, true, false));
        _isNamed = Pick(true, false);
        Servers = [.. Enumerable.Range(1, 3).Select(number => new WebServer(Framework, Storage, _random, $"10.0.0.{number}"))];
        Instances = [.. Enumerable.Range(0, Pick(1, 1, 2, 3)).Select(_ => StartInstance())];
        _cached = [.. Enumerable.Range(0, Pick(50, 2_000)).Select(_ => NewCacheKey())];
        Arrive(UsualUsers, withinSeconds: 2 * PauseSeconds);
        Repeat(
            () => UsualUsers / (_pagesPerVisit * PauseSeconds * Math.Exp(_spread * _spread / 2)),
            () => Arrive(HasArrivals ? 1 : 0, 0)
        );
        Repeat(() => BotsPerSecond, VisitAsBot);
        Repeat(() => 3, UseCache);
    }

    public Recording Framework { get; }

    public SimulatedStorage Storage { get; } = new();

    public WebServer[] Servers { get; }

    public UserWatch[] Instances { get; }

    public List<User> Users { get; } = [];

    /// <summary>The users who were logged in, and then saw a page for guests.</summary>
    public HashSet<User> ThrownOut { get; } = [];

    public int UsualUsers { get; }

    /// <summary>The median of the log-normal time between two pages of a user.</summary>
    public int PauseSeconds { get; }

    public int CacheDatabase => Servers[0].Database + 1;

    public string CachePrefix { get; set; } = "product:";

    public double BotsPerSecond { get; set; } = 0.3;

    public bool HasArrivals { get; set; } = true;

    /// <summary>Whether each page, and a request between two pages, also asks for a cart that nobody has.</summary>
    public bool AsksForCart { get; set; }

    /// <summary>Whether some pages also save a cart, with the TTL of a session.</summary>
    public bool SavesCarts { get; set; }

    /// <summary>Whether each page also uses a short-lived cache entry whose name says "session".</summary>
    public bool CachesAccounts { get; set; }

    /// <summary>Whether another program stores a state for each page, and reads it once.</summary>
    public bool HasLoginService { get; set; }

    /// <summary>The balancer uses so many of the web servers.</summary>
    public int ServersInUse { get; set; } = 3;

    /// <summary>Null while the web servers use all instances.</summary>
    public int? OnlyInstance { get; set; }

    public long OutageUntilMs { get; set; }

    /// <summary>Until then, requests wait. Their clients wait too, and get their replies.</summary>
    public long FrozenUntilMs { get; set; }

    /// <summary>Those that page.</summary>
    public IEnumerable<UserLoss> Alarms => Losses.Where(loss => loss.Cause != UserLoss.Inferred);

    public IEnumerable<UserLoss> Tickets => Losses.Where(loss => loss.Cause == UserLoss.Inferred);

    public IEnumerable<UserLoss> Suspicions => Instances.Select(instance => instance.Read().Suspicion).OfType<UserLoss>();

    private IEnumerable<UserLoss> Losses => Instances.Select(instance => instance.Read().Loss).OfType<UserLoss>();

    public T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    public User[] HalfOfUsers() => [.. Users.OrderBy(_ => _random.Next()).Take((Users.Count + 1) / 2)];

    public SessionKey[] KeysOf(IEnumerable<User> users) =>
        [.. from user in users where user.Cookie is not null select Servers[0].KeyOf(user.Cookie!.Id)];

    public UserWatch StartInstance() =>
        TestService.Watch(Storage, _meters, _isNamed ? TestService.Naming(Framework.Name) : null, (ulong)_random.NextInt64());

    public void After(double seconds, Action action) => _due.Enqueue(action, Storage.NowMs + 1 + (long)(1000 * seconds));

    public void Arrive(int count, double withinSeconds, double afterSeconds = 0)
    {
        for (; count > 0; count--)
        {
            User user = new() { Server = _random.Next(Servers.Length) };
            After(afterSeconds + (withinSeconds * _random.NextDouble()), () =>
            {
                Users.Add(user);
                LoadPage(user);
            });
        }
    }

    public void Leave(IEnumerable<User> users, bool logOut, double withinSeconds)
    {
        foreach (var user in users)
        {
            After(withinSeconds * _random.NextDouble(), () => Leave(user, logOut));
        }
    }

    /// <summary>Returns the seconds until the first alarm; null for none.</summary>
    public async Task<int?> RunAsync(int seconds, bool countsTickets = false)
    {
        int? alarmedAt = null;
        for (var passed = 1; passed <= seconds; passed++)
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

            alarmedAt ??= (countsTickets ? Losses : Alarms).Any() ? passed : null;
        }

        return alarmedAt;
    }

    public override string ToString() =>
        $"{Framework.Name}, {UsualUsers} users, {_pagesPerVisit} pages {PauseSeconds} s apart, {Instances.Length} instances"
        + $"{(_spreadsOverInstances ? " at random" : "")}{(_isSticky ? ", sticky" : "")}{(_redirects ? ", redirects" : "")}{(_isNamed ? ", named" : "")}";

    public void Dispose() => _meters.Dispose();

    private string NewCacheKey()
    {
        var hex = _random.GetHexString(32, lowercase: true);
        return Pick(hex, Recording.NewUuid(_random), $"product-{hex[..4]}");
    }

    private double LogNormal(double median) =>
        median
        * Math.Exp(_spread * Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble())) * Math.Cos(Math.Tau * _random.NextDouble()));

    private void Repeat(Func<double> perSecond, Action action) => After(-Math.Log(1 - _random.NextDouble()) / perSecond(), () =>
        {
            action();
            Repeat(perSecond, action);
        });

    private (WebServer Server, UserWatch Instance) Route(User user)
    {
        var server = (_isSticky ? user.Server : _random.Next(ServersInUse)) % ServersInUse;
        return (Servers[server], Instances[OnlyInstance ?? (_spreadsOverInstances ? _random.Next() : server) % Instances.Length]);
    }

    private string Request(User user, string action)
    {
        var ((server, instance), cookie) = (Route(user), user.Cookie);
        var shows = server.Serve(instance, action, ref cookie, storeFails: Storage.NowMs < OutageUntilMs);
        if (shows == "guest" && user.IsLoggedIn && action != "logout")
        {
            ThrownOut.Add(user);
        }

        (user.Cookie, user.IsLoggedIn) = (cookie, shows == "error" ? user.IsLoggedIn : shows == "user");
        if (shows == "user")
        {
            UseKeysBeside(user, cookie!.Id, Storage.Connect(instance, server.Address), server.Database);
        }

        return shows;
    }

    /// <summary>Returns false if the storage answers now. Otherwise the request runs when it does.</summary>
    private bool TryHoldUp(User user, Action request)
    {
        var wait = TimeSpan.FromMilliseconds(FrozenUntilMs - Storage.NowMs);
        if (wait > TimeSpan.Zero)
        {
            After(wait.TotalSeconds, () =>
            {
                request();
                Array.ForEach(Instances, one => one.NoteTrouble(KeysOf([user]), new(HasFailed: false, wait, IsLostRead: false)));
            });
        }

        return wait > TimeSpan.Zero;
    }

    private void LoadPage(User user)
    {
        if (user.HasLeft || TryHoldUp(user, () => LoadPage(user)))
        {
            return;
        }

        var shows = Request(user, "page");
        if (shows == "guest" && _random.Next(10) > 0)
        {
            After(LogNormal(8), () => LogIn(user));
        }
        else if (shows == "guest" || _random.Next(_pagesPerVisit) == 0)
        {
            After(LogNormal(PauseSeconds), () => Leave(user, logsOut: _random.Next(3) == 0));
        }
        else
        {
            After(LogNormal(PauseSeconds), () => LoadPage(user));
        }
    }

    private void LogIn(User user)
    {
        if (!user.HasLeft && !TryHoldUp(user, () => LogIn(user)))
        {
            Request(user, "login");
            After(_redirects ? 0.3 : LogNormal(PauseSeconds), () => LoadPage(user));
        }
    }

    private void Leave(User user, bool logsOut)
    {
        if (Users.Remove(user) && logsOut && user.IsLoggedIn)
        {
            Request(user, "logout");
            After(0.3, () => Request(user, "page"));
        }

        user.HasLeft = true;
    }

    /// <summary>Half of the bots have an old cookie.</summary>
    private void VisitAsBot()
    {
        var cookie = Pick(null, new SimulatedCookie(Framework.NewId(_random), Servers[0].Secret, long.MaxValue));
        Request(new() { Server = _random.Next(Servers.Length), Cookie = cookie }, "page");
    }

    private void UseKeysBeside(User user, string id, SimulatedStorage.Connection client, int database)
    {
        if (AsksForCart)
        {
            var cart = SimulatedStorage.KeyOf(database, $"cart:{id}");
            After(Pick(0.05, 5), () => Storage.Get(client, cart));
            if (SavesCarts && _random.Next(20) == 0 && Storage.Entries.GetValueOrDefault(Servers[0].KeyOf(id)) is { } session)
            {
                Storage.Set(client, cart, session.TtlSeconds);
            }
        }

        if (HasLoginService)
        {
            var service = Storage.Connect(client.Instance, "10.0.0.9");
            var state = SimulatedStorage.KeyOf(database, $"login_session:{_random.GetHexString(32)}");
            Storage.Set(service, state, 120);
            Storage.Get(service, state);
        }

        var account = SimulatedStorage.KeyOf(database, $"session-account:{id[..8]}{user.Server}");
        if (CachesAccounts && !Storage.Get(client, account))
        {
            Storage.Set(client, account, 20);
        }
    }

    /// <summary>Counters, entries with a fixed TTL, and entries with a sliding one, as in ASP.NET Core.</summary>
    private void UseCache()
    {
        var (client, index) = (Storage.Connect(Pick(Instances)), (int)(_cached.Length * Math.Pow(_random.NextDouble(), 3)));
        var key = SimulatedStorage.KeyOf(CacheDatabase, CachePrefix + _cached[index]);
        var (isCounter, slides, ttlSeconds) = (index % 5 == 0, index % 2 == 1, index % 3 == 0 ? 60 : 3_600);
        if (!Storage.Get(client, key) || isCounter || _random.Next(20) == 0)
        {
            Storage.Set(client, key, ttlSeconds, isCounter ? KeyWrite.Edit : KeyWrite.Save);
        }
        else if (slides)
        {
            Storage.Set(client, key, ttlSeconds, KeyWrite.Renew);
        }
    }

    public sealed class User
    {
        /// <summary>Its web server behind a sticky balancer.</summary>
        public int Server { get; set; }

        public SimulatedCookie? Cookie { get; set; }

        public bool IsLoggedIn { get; set; }

        public bool HasLeft { get; set; }
    }
}
