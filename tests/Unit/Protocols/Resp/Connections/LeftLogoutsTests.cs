using System.Collections.Concurrent;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Tests.Health;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Resp.Connections;

public sealed class LeftLogoutsTests
{
    private const int Bytes = 12 * 1024 * 1024;

    [Fact]
    public async Task A_full_queue_takes_no_delete_until_others_have_run()
    {
        using MeasuredMeters meters = new();
        using CancellationTokenSource stopping = new();
        LeftLogouts logouts = new(new(meters, TimeProvider.System, NullLogger.Instance), TimeProvider.System);
        ConcurrentQueue<string> ran = new();
        Add("first", Bytes);
        Add("second", Bytes);
        Add("too much", Bytes);
        Add("small", 1);

        var running = logouts.RunAsync(stopping.Token);
        await Eventually.TrueAsync(() => ran.Contains("small"), "the small delete");
        Add("later", Bytes);
        await Eventually.TrueAsync(() => ran.Contains("later"), "the later delete");

        Assert.Equal("first second small later", string.Join(' ', ran));
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        void Add(string name, int bytes) => logouts.Add(bytes, "a client", _ =>
            {
                ran.Enqueue(name);
                return Task.FromResult(true);
            });
    }
}
