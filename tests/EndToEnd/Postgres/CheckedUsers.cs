using System.Collections.Concurrent;
using System.Globalization;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>
/// Users who write, read, renew and log out, each in sequence and through all instances in turn. Every reply is checked. After an
/// error, a key may have its old value or the new one.
/// </summary>
internal sealed class CheckedUsers(IReadOnlyList<Uri> instances)
{
    private const int Users = 12;
    private const string Missing = "$-1\r\n";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(25);

    private readonly ConcurrentDictionary<string, string[]> _possible = [];
    private readonly ConcurrentQueue<string> _wrong = [];
    private readonly ConcurrentQueue<string> _errors = [];
    private volatile bool _isOver;
    private Task _running = Task.CompletedTask;
    private int _requests;

    public void Start() => _running = Task.WhenAll(Enumerable.Range(0, Users).Select(user => Task.Run(() => VisitAsync(user))));

    /// <summary>Waits for the time, and for some further requests.</summary>
    public async Task RunForAsync(double seconds)
    {
        int enough = _requests + (Users * 10);
        await Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System);
        await Eventually.TrueAsync(() => _requests >= enough || _running.IsCompleted, "requests");
    }

    /// <summary>Stops, reads all keys once more, and fails if a reply was wrong or more than 0.5 % of the requests failed.</summary>
    public async Task JudgeAsync()
    {
        _isOver = true;
        await _running.WithinLimitAsync();
        await using RedisSocket client = await RedisSocket.ConnectAsync(instances[0]);
        foreach ((string key, string[] possible) in _possible)
        {
            Assert.Contains(await client.AskAsync("GET", key), possible);
        }

        TestContext.Current.SendDiagnosticMessage(
            $"{TestContext.Current.TestMethod?.MethodName}: {_errors.Count} of {_requests} requests failed"
        );
        Assert.Empty(_wrong);
        Assert.InRange(_errors.Count, 0, _requests / 200);
    }

    private static string Bulk(string value) => $"${value.Length}\r\n{value}\r\n";

    private async Task VisitAsync(int user)
    {
        RedisSocket[] clients = await Task.WhenAll(instances.Select(RedisSocket.ConnectAsync));
        int sent = user;
        (long Least, long Most) count = (0, 0);
        for (int visit = 0; !_isOver; visit++)
        {
            string key = $"session:{user}:{visit}";
            _possible[key] = [Missing];
            await ChangeAsync(key, Bulk("first"), "SET", key, "first", "EX", "3600");
            await ReadAsync(key, "GET", key);
            await ChangeAsync(key, Bulk("second"), "SET", key, "second", "EX", "3600");
            await ReadAsync(key, "GETEX", key, "EX", "7200");

            // A commit that is applied twice would skip a number.
            string? counted = await AskAsync("INCR", $"count:{user}");
            long number = counted is null ? 0 : long.Parse(counted.AsSpan(1), CultureInfo.InvariantCulture);
            Check(
                counted is null || (number > count.Least && number <= count.Most + 1),
                $"count:{user} is {number} after {count}"
            );
            count = counted is null ? (count.Least, count.Most + 1) : (number, number);
            if (visit % 2 == 0)
            {
                await ChangeAsync(key, Missing, "DEL", key);
            }

            await ReadAsync(key, "GET", key);
            string earlier = $"session:{user}:{visit / 2}";
            await ReadAsync(earlier, "GET", earlier);
        }

        foreach (RedisSocket client in clients)
        {
            await client.DisposeAsync();
        }

        async Task ChangeAsync(string key, string result, params string[] command) =>
            _possible[key] = await AskAsync(command) is null ? [.. _possible[key], result] : [result];

        async Task ReadAsync(string key, params string[] command)
        {
            string? reply = await AskAsync(command);
            Check(reply is null || _possible[key].Contains(reply), $"{key} is {reply}");
        }

        // Returns null for an error.
        async Task<string?> AskAsync(params string[] command)
        {
            await Task.Delay(s_pause, TimeProvider.System);
            string reply = await clients[sent++ % clients.Length].AskAsync(command);
            Interlocked.Increment(ref _requests);
            if (reply[0] == '-')
            {
                _errors.Enqueue(reply);
            }

            return reply[0] == '-' ? null : reply;
        }
    }

    private void Check(bool isRight, string otherwise)
    {
        if (!isRight)
        {
            _wrong.Enqueue(otherwise);
        }
    }
}
