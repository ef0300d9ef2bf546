using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;

namespace Holdfast.Acceptance.RealNodes.Wikimedia;

/// <summary>How one request has ended.</summary>
/// <param name="Began">By the <see cref="RunClock"/>.</param>
/// <param name="Status">Null if the client gave up, or could not connect.</param>
/// <param name="IsRight">Whether it got the status that it had to get.</param>
internal sealed record WikiAnswer(TimeSpan Began, double Milliseconds, HttpStatusCode? Status, bool IsRight)
{
    public bool HasFailed => Status is null or >= HttpStatusCode.InternalServerError;
}

/// <summary>The requests that one of Wikimedia's pods gets, at a fixed rate whatever the answers.</summary>
internal sealed class WikiTraffic : IDisposable
{
    public const string RunawayPrefix = "loginwiki:MWSession:";

    /// <summary>They have 2,375 requests a second, on 16 pods.</summary>
    private const double UsualRate = 150;
    private const int Hits = 1_650;
    private const int Misses = 100;
    private const int NewSessions = 300;
    private const int Rewrites = 300;
    private const int Logouts = 25;
    private const int UsualBytes = 1_000;

    /// <summary>These fill a small disk in minutes instead of weeks.</summary>
    private const double RunawayRate = 28;
    private const int RunawayBytes = 80_000;

    private static readonly string[] s_wikis = ["enwiki", "enwiki", "enwiki", "commonswiki", "dewiki", "wikidatawiki"];

#pragma warning disable RS0030 // their Envoy gives up after this time, and the real nodes have the machine for themselves
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(2.5) };
#pragma warning restore RS0030
    private readonly Random _random = new(TestRun.Seed);
    private readonly string[] _loggedIn;
    private readonly string[] _runaways = [.. Enumerable.Range(0, 1_000).Select(_ => RunawayPrefix + NewId())];
    private readonly ConcurrentQueue<string> _anonymous = new();

    public WikiTraffic() => _loggedIn = [.. Enumerable.Range(0, 500).Select(_ => NewKey())];

    /// <summary>Stores the sessions that all later hits must find.</summary>
    public async Task<List<WikiAnswer>> LogInAsync(Uri service)
    {
        List<WikiAnswer> answers = [];
        foreach (var key in _loggedIn)
        {
            answers.Add(await SaveAsync(service, key, UsualBytes));
        }

        return answers;
    }

    /// <summary>Sends their usual mix for as long as something happens.</summary>
    public Task<WikiAnswer[]> VisitAsync(Uri service, Task happening) =>
        SendAsync(UsualRate, () => DrawAsync(service), happening);

    /// <summary>Rewrites the sessions of one wiki again and again, as in 2025.</summary>
    public Task<WikiAnswer[]> RunAwayAsync(Uri service, Task happening)
    {
        var sent = 0;
        return SendAsync(RunawayRate, () => SaveAsync(service, _runaways[sent++ % _runaways.Length], RunawayBytes), happening);
    }

    public void Dispose() => _http.Dispose();

    private static string NewId() => RandomNumberGenerator.GetString("0123456789abcdefghijklmnopqrstuv", 32);

    private static async Task<WikiAnswer[]> SendAsync(double rate, Func<Task<WikiAnswer>> send, Task happening)
    {
        List<Task<WikiAnswer>> requests = [];
        for (var began = RunClock.Now; !happening.IsCompleted; await RunClock.WaitAsync(0.005))
        {
            while (requests.Count < (RunClock.Now - began).TotalSeconds * rate)
            {
                requests.Add(send());
            }
        }

        await happening;
        return await Task.WhenAll(requests);
    }

    private Task<WikiAnswer> DrawAsync(Uri service)
    {
        var (draw, user, stranger) = Draw();
        return draw switch
        {
            < Hits => AskAsync(HttpMethod.Get, service, user, HttpStatusCode.OK),
            < Hits + Misses => AskAsync(HttpMethod.Get, service, stranger, HttpStatusCode.NotFound),
            < Hits + Misses + Rewrites => SaveAsync(service, user, UsualBytes),
            < Hits + Misses + Rewrites + NewSessions => BeginSessionAsync(service, stranger),
            _ => AskAsync(
                HttpMethod.Delete,
                service,
                _anonymous.TryDequeue(out var leaving) ? leaving : stranger,
                HttpStatusCode.NoContent
            ),
        };
    }

    /// <summary>The traffic of two services draws at the same time.</summary>
    private (int Request, string User, string Stranger) Draw()
    {
        lock (_random)
        {
            return (
                _random.Next(Hits + Misses + Rewrites + NewSessions + Logouts),
                _loggedIn[_random.Next(_loggedIn.Length)],
                NewKey()
            );
        }
    }

    private string NewKey() => $"{s_wikis[_random.Next(s_wikis.Length)]}:MWSession:{NewId()}";

    private async Task<WikiAnswer> BeginSessionAsync(Uri service, string key)
    {
        var answer = await SaveAsync(service, key, UsualBytes);
        _anonymous.Enqueue(key);
        return answer;
    }

    /// <summary>The value is random, so that Cassandra cannot compress it.</summary>
    private Task<WikiAnswer> SaveAsync(Uri service, string key, int bytes) =>
        AskAsync(HttpMethod.Post, service, key, HttpStatusCode.Created, RandomNumberGenerator.GetBytes(bytes));

    private async Task<WikiAnswer> AskAsync(HttpMethod method, Uri service, string key, HttpStatusCode right, byte[]? body = null)
    {
        using HttpRequestMessage request = new(method, new Uri(service, Uri.EscapeDataString(key)));
        request.Content = body is null ? null : new ByteArrayContent(body);
        var began = RunClock.Now;
        HttpStatusCode? status = null;
        try
        {
            using var answer = await _http.SendAsync(request);
            status = answer.StatusCode;
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
        {
            // MediaWiki takes this for an error too.
        }

        return new(began, (RunClock.Now - began).TotalMilliseconds, status, status == right);
    }
}
