using System.Globalization;
using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>A client with keys of its own. It sends random commands through proxies, and checks each reply against the earlier ones.</summary>
internal sealed class Visitor(ProxySite site, IReadOnlyList<SimulatedProxy> proxies, int number)
{
    private const string Nil = "$-1\r\n";

    private readonly Dictionary<string, string> _sessions = [];
    private readonly bool _keepsConnection = number % 2 == 0;
    private RedisSocket? _redis;
    private int _generation;
    private int _writes;
    private (long Least, long Most) _count;

    /// <summary>The errors of commands that can be repeated.</summary>
    public List<string> Failures { get; } = [];

    /// <summary>The errors of the other commands.</summary>
    public List<string> Doubts { get; } = [];

    /// <summary>The longest wait for a command that can be repeated.</summary>
    public TimeSpan LongestWait { get; private set; }

    public int Replies { get; private set; }

    private string Session => $"{(number % 3 == 0 ? "atomic" : "session")}:{number}:{_generation}";

    private string Counter => $"atomic-counter:{number}";

    public async Task VisitAsync(TimeSpan until)
    {
        while (site.Now < until)
        {
            _redis ??= await ConnectAsync();
            Func<Task>[] pages = [SaveAsync, SaveAsync, LogOutAsync, RenewAsync, PipeAsync, CountAsync, CommitAsync];
            await site.Random.Pick(pages[..(site.Kind == StorageKind.Cassandra ? ^1 : ^0)])();
            if (!_keepsConnection)
            {
                await _redis.DisposeAsync();
                _redis = null;
            }

            await site.PassAsync(site.Random.Exponential(TimeSpan.FromMilliseconds(150)));
        }
    }

    /// <summary>Call this when all faults have ended, and all that they have held up has arrived.</summary>
    public async Task CheckAtEndAsync()
    {
        _redis ??= await ConnectAsync();
        foreach (var (key, value) in _sessions)
        {
            Assert.Equal((key, value), (key, await _redis.AskAsync("GET", key)));
        }

        Assert.Equal(_keepsConnection ? Bulk($"visitor{number}") : Nil, await _redis.AskAsync("CLIENT", "GETNAME"));
        NoteCount(await _redis.AskAsync("INCR", Counter));
    }

    private static string Bulk(string text) => $"${text.Length}\r\n{text}\r\n";

    private async Task<RedisSocket> ConnectAsync()
    {
        var redis = site.Random.Pick(proxies).Connect();
        if (_keepsConnection)
        {
            Assert.Equal("+OK\r\n", await redis.AskAsync("CLIENT", "SETNAME", $"visitor{number}"));
            Assert.Equal("+OK\r\n", await redis.AskAsync("SELECT", number % 4 == 0 ? "3" : "0"));
        }

        return redis;
    }

    /// <summary>A page reads its session before it writes. On Cassandra, that also orders the writes of different clocks.</summary>
    private async Task<bool> TryLoadAsync()
    {
        var reply = await TryAskAsync("GET", Session);
        Assert.Equal((Session, reply is null ? null : _sessions.GetValueOrDefault(Session, Nil)), (Session, reply));
        return reply is not null;
    }

    private async Task SaveAsync()
    {
        var value = $"value{++_writes}";
        if (await TryLoadAsync())
        {
            NoteWrite(await TryAskAsync("SET", Session, value, "EX", "3600"), Bulk(value));
        }
    }

    /// <summary>A read does not show the time of a delete. So on Cassandra the next login has a new id, as frameworks give it.</summary>
    private async Task LogOutAsync()
    {
        NoteWrite(await TryAskAsync("DEL", Session), Nil);
        _generation += site.Kind == StorageKind.Cassandra ? 1 : 0;
    }

    private async Task RenewAsync()
    {
        var expected = _sessions.GetValueOrDefault(Session, Nil) == Nil ? ":0\r\n" : ":1\r\n";
        Assert.Equal(expected, await TryAskAsync("EXPIRE", Session, $"{3600 + (600 * ++_writes)}") ?? expected);
    }

    /// <summary>A read must not show the write behind it. So it can fail where a single one would not.</summary>
    private async Task PipeAsync()
    {
        if (!await TryLoadAsync())
        {
            return;
        }

        string[] values = [$"value{++_writes}", $"value{++_writes}"];
        await _redis!.SendAsync(
            string.Concat(values.Select(value => RedisSocket.Encode("SET", Session, value) + RedisSocket.Encode("GET", Session)))
        );
        var areWritten = true;
        foreach (var value in values)
        {
            var (written, read) = (await _redis.ReadReplyAsync(), await _redis.ReadReplyAsync());
            Doubts.AddRange(new[] { written, read }.Where(reply => reply[0] == '-'));
            areWritten &= written[0] != '-';
            Assert.True(!areWritten || read[0] == '-' || read == Bulk(value), $"{Session} is {read} after the write of {value}");
        }

        NoteWrite(areWritten ? "+OK" : null, Bulk(values[^1]));
    }

    private async Task CountAsync() => NoteCount(await _redis!.AskAsync("INCR", Counter));

    private async Task CommitAsync()
    {
        string[][] commands =
        [
            ["WATCH", Counter],
            ["MULTI"],
            ["INCR", Counter],
            ["GET", Counter],
        ];
        var isQueued = true;
        foreach (var command in commands)
        {
            isQueued &= await TryAskAsync(command) is not null;
            await site.PassAsync(site.Random.Exponential(TimeSpan.FromMilliseconds(20)));
        }

        var reply = await _redis!.AskAsync("EXEC");
        if (reply.Split("\r\n") is ["*2", var count, _, var read, ""])
        {
            Assert.Equal(count[1..], read);
            NoteCount(count);
        }
        else if (reply != "*-1\r\n" && (isQueued || !reply.StartsWith("-EXECABORT", StringComparison.Ordinal)))
        {
            NoteCount(reply);
        }
    }

    /// <summary>After a failed write, the session may have either value. So the visitor takes a new one.</summary>
    private void NoteWrite(string? reply, string value)
    {
        _sessions[Session] = value;
        if (reply is null)
        {
            _sessions.Remove(Session);
            _generation++;
        }
    }

    private void NoteCount(string reply)
    {
        if (reply[0] == '-')
        {
            Assert.Matches("^-(INDOUBT|LOADING) ", reply);
            Doubts.Add(reply);
            _count.Most += reply.StartsWith("-INDOUBT", StringComparison.Ordinal) ? 1 : 0;
            return;
        }

        var count = long.Parse(reply[1..], CultureInfo.InvariantCulture);
        Assert.InRange(count, _count.Least + 1, _count.Most + 1);
        _count = (count, _count.Most + 1);
    }

    /// <summary>Returns null for an error.</summary>
    private async Task<string?> TryAskAsync(params string[] command)
    {
        var began = site.Now;
        var reply = await _redis!.AskAsync(command);
        (LongestWait, Replies) = (site.Now - began > LongestWait ? site.Now - began : LongestWait, Replies + 1);
        if (reply[0] != '-')
        {
            return reply;
        }

        Failures.Add($"{began} to {site.Now}: {command[0]} {reply}");
        return null;
    }
}
