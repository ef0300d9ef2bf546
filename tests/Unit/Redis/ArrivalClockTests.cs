using System.Net;
using System.Net.Sockets;
using Holdfast.Threading;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

public sealed class ArrivalClockTests
{
    [Fact]
    public async Task After_a_pause_only_bytes_of_several_segments_have_an_uncertain_time()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux counts segments.");
        var time = TimeProvider.System;
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        await using var client = await RedisSocket.ConnectAsync(new($"redis://{listener.LocalEndpoint}"));
        using var served = await listener.AcceptSocketAsync();
        ArrivalClock clock = new(served, time, new PauseWatch(time)) { SeesEachReceive = true };

        foreach (var segments in (int[])[1, 2, 1])
        {
            for (var sent = 1; sent <= segments; sent++)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(150), time); // the watch has no heartbeat, so this is a pause
                await client.SendAsync("x");
                await Eventually.TrueAsync(() => served.Available == sent, "the segment");
            }

            await served.ReceiveAsync(new byte[8]);
            Assert.Equal(segments > 1, clock.Read().Any.Uncertainty > TimeSpan.Zero);
        }
    }

    [Fact]
    public void Two_pauses_in_a_row_count_as_one_for_a_connection_that_was_not_read_between_them()
    {
        FakeTimeProvider time = new();
        PauseWatch pauses = new(time);
        var (read, unread) = (new ArrivalClock(null, time, pauses), new ArrivalClock(null, time, pauses));

        time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(5, read.Read().Any.Uncertainty.TotalSeconds);
        time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(
            [1, 6, 0],
            new[] { read, unread, unread }.Select(clock => clock.Read().Any.Uncertainty.TotalSeconds).ToList()
        );
    }

    [Fact]
    public async Task Bytes_that_have_waited_in_the_kernel_get_an_earlier_time_but_none_before_their_send()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux tells when bytes have arrived.");
        var time = TimeProvider.System;
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        await using var client = await RedisSocket.ConnectAsync(new($"redis://{listener.LocalEndpoint}"));
        using var served = await listener.AcceptSocketAsync();
        ArrivalClock clock = new(served, time, pauses: null);

        for (var round = 0; round < 2; round++)
        {
            await Eventually.TrueAsync(IsBackdatedAsync, "a time before the receive");
        }

        async Task<bool> IsBackdatedAsync()
        {
            var sent = time.GetTimestamp();
            await client.SendAsync("x");
            await Task.Delay(TimeSpan.FromMilliseconds(150), time);
            var resumed = time.GetTimestamp();
            clock.NoteResumed();
            await served.ReceiveAsync(new byte[1]);

            var arrived = clock.Read().Last.Latest;

            Assert.InRange(arrived, sent, clock.Read().Last.Latest);
            return arrived < resumed;
        }
    }
}
