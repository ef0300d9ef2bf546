using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>Which requests ops/haproxy/haproxy.cfg repeats. Two stand-ins for instances fail the first attempt, and serve the next.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class HaproxyRetryTests : IDisposable
{
    private const string Haproxy = "/usr/sbin/haproxy";

    private readonly TemporaryFolder _folder = new();
    private readonly TcpListener[] _instances = [new(IPAddress.Loopback, 0), new(IPAddress.Loopback, 0)];
    private readonly ConcurrentQueue<TcpListener> _attempts = [];
    private readonly int _port = Ports.Free();
    private ForeignProgram? _haproxy;
    private int _arrivals;

    public enum Fault
    {
        Closes,
        Answers503,
        Hangs,
    }

    public void Dispose()
    {
        _haproxy?.Dispose();
        Array.ForEach(_instances, instance => instance.Dispose());
        _folder.Dispose();
    }

    [Theory]
    [InlineData("GET", Fault.Closes)]
    [InlineData("GET", Fault.Answers503)]
    [InlineData("POST", Fault.Closes)]
    [InlineData("PUT", Fault.Answers503)]
    [InlineData("DELETE", Fault.Closes)]
    [InlineData("DELETE", Fault.Answers503)]
    public async Task Another_instance_serves_what_the_first_one_has_failed(string method, Fault fault)
    {
        await StartAsync(fault);

        Assert.Equal("200", await SendAsync(method));
        Assert.Equal(2, _attempts.Count);
        Assert.Distinct(_attempts);
    }

    [Theory]
    [InlineData("GET")]
    [InlineData("HEAD")]
    public async Task A_read_that_hangs_goes_to_another_instance(string method)
    {
        await StartAsync(Fault.Hangs);

        // On a slow machine, the repeats can time out too.
        Assert.Matches("200|504", await SendAsync(method));
        await Eventually.TrueAsync(() => _attempts.Distinct().Count() == 2, "an attempt at the other instance");
    }

    [Theory]
    [InlineData("POST", "", Fault.Hangs, "504")]
    [InlineData("DELETE", "", Fault.Hangs, "504")]
    [InlineData("POST", "If-None-Match: *\r\n", Fault.Closes, "502")]
    [InlineData("PUT", "If-Match: *\r\n", Fault.Answers503, "503")]
    [InlineData("DELETE", "If-Match: *\r\n", Fault.Closes, "502")]
    public async Task A_write_that_hangs_or_has_a_condition_is_sent_once(string method, string header, Fault fault, string status)
    {
        await StartAsync(fault);

        Assert.Equal(status, await SendAsync(method, header));
        await Eventually.TrueAsync(() => !_attempts.IsEmpty, "the attempt");
        Assert.Single(_attempts);
    }

    [Fact]
    public async Task A_write_with_a_condition_passes_an_instance_that_refuses_the_connection()
    {
        await StartAsync(fault: null);
        _instances[0].Stop();

        foreach (TcpListener _ in _instances) // haproxy takes them in turn
        {
            Assert.Equal("200", await SendAsync("POST", "If-None-Match: *\r\n"));
        }
    }

    [Fact]
    public async Task A_write_beyond_the_buffer_of_haproxy_is_sent_once()
    {
        await StartAsync(Fault.Closes);

        Assert.Equal("502", await SendAsync("POST", bodyBytes: 20_000));
        Assert.Single(_attempts);
    }

    [Fact]
    public void The_manual_shows_lines_of_the_file_in_their_sections()
    {
        string manual = File.ReadAllText(RepositoryRoot.Combine("docs/operate/servers.md"));
        HashSet<string> shown = ReadLines(Regex.Match(manual, "(?s)```\n(defaults\n.*?)```").Groups[1].Value);

        Assert.NotEmpty(shown);
        Assert.Subset(ReadLines(File.ReadAllText(RepositoryRoot.Combine("ops", "haproxy", "haproxy.cfg"))), shown);

        static HashSet<string> ReadLines(string text) =>
            [
                .. from section in Regex.Matches(text, @"(?m)^(\w.*)\n(?:( .*)?\n)+")
                from line in section.Groups[2].Captures
                select section.Groups[1].Value + line.Value,
            ];
    }

    private async Task StartAsync(Fault? fault)
    {
        ForeignProgram.SkipUnlessInstalled(Haproxy);
        foreach (TcpListener instance in _instances)
        {
            instance.Start();
            _ = AcceptAsync(instance, fault);
        }

        Dictionary<string, string> addresses = new()
        {
            ["127.0.0.1:8080"] = $"127.0.0.1:{_port}",
            ["10.0.0.1:8080"] = $"{_instances[0].LocalEndpoint}",
            ["10.0.0.2:8080"] = $"{_instances[1].LocalEndpoint}",
        };
        string text = await File.ReadAllTextAsync(RepositoryRoot.Combine("ops", "haproxy", "haproxy.cfg"));
        text = Regex.Replace(text, @"(?m)(?<=^ *(bind|server \w+) )\S+", address => addresses[address.Value]);
        text = Regex.Replace(text, @"(?<=timeout connect |timeout client |inter )\w+", "10m"); // this machine may pause
        text = Regex.Replace(text, @"(?<=timeout server )\w+", fault == Fault.Hangs ? "300ms" : "10m");
        ForeignProgram haproxy = _haproxy = ForeignProgram.Start(
            _folder.Path,
            Haproxy,
            ["-db", "-f", _folder.Write("haproxy.cfg", text)]
        );
        await Eventually.TrueAsync(
            () =>
                haproxy.HasExited
                || IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(one => one.Port == _port),
            "haproxy"
        );
        Assert.False(haproxy.HasExited, haproxy.Printed);
    }

    /// <summary>Returns the status. The body follows its headers late, as it does from many clients.</summary>
    private async Task<string> SendAsync(string method, string header = "", int bodyBytes = 5)
    {
        string body = method is "POST" or "PUT" ? new string('x', bodyBytes) : "";
        await using RedisSocket client = await RedisSocket.ConnectAsync(new Uri($"tcp://127.0.0.1:{_port}"));
        await client.SendAsync(
            $"{method} /sessions/v1/alice HTTP/1.1\r\nHost: store\r\n{header}Content-Length: {body.Length}\r\n\r\n"
        );
        await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        await client.SendAsync(body);
        return (await client.ReadReplyAsync()).Split(' ')[1];
    }

    private async Task AcceptAsync(TcpListener instance, Fault? fault)
    {
        while (true)
        {
            _ = ServeAsync(instance, await instance.AcceptTcpClientAsync(), fault); // both end with an exception when the test does
        }
    }

    private async Task ServeAsync(TcpListener instance, TcpClient accepted, Fault? fault)
    {
        using TcpClient client = accepted;
        using StreamReader reader = new(client.GetStream());
        string head = "";
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            head += $"{line}\n";
        }

        if (Regex.Match(head, @"(?i)content-length: ([1-9]\d*)") is { Success: true } length)
        {
            await reader.ReadBlockAsync(
                new char[int.Parse(length.Groups[1].Value, System.Globalization.CultureInfo.InvariantCulture)]
            );
        }

        bool isAttempt = head.Contains("/sessions/", StringComparison.Ordinal);
        if (isAttempt)
        {
            _attempts.Enqueue(instance);
        }

        switch (isAttempt && Interlocked.Increment(ref _arrivals) == 1 ? fault : null)
        {
            case Fault.Hangs:
                await reader.ReadToEndAsync();
                break;
            case Fault.Answers503:
                await client
                    .GetStream()
                    .WriteAsync("HTTP/1.1 503 Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"u8.ToArray());
                break;
            case null:
                await client
                    .GetStream()
                    .WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"u8.ToArray());
                break;
        }
    }
}
