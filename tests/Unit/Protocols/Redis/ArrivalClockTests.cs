using System.Net;
using System.Net.Sockets;
using Holdfast.Hosting;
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
    public async Task Segments_that_have_waited_for_the_accept_have_an_uncertain_time()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux tells the age of a connection.");
        var time = TimeProvider.System;
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();

        await Eventually.TrueAsync(CoversFirstSegmentAsync, "an interval from before the accept");

        async Task<bool> CoversFirstSegmentAsync()
        {
            await using var client = await RedisSocket.ConnectAsync(new($"redis://{listener.LocalEndpoint}"));
            await client.SendAsync("x");
            await Task.Delay(TimeSpan.FromMilliseconds(300), time);
            await client.SendAsync("x");
            using var served = await listener.AcceptSocketAsync();
            ArrivalClock clock = new(served, time, pauses: null) { SeesEachReceive = true };
            clock.NoteUnread(time.GetTimestamp(), time.GetTimestamp()); // asks the kernel, as in a process that has just started
            await served.ReceiveAsync(new byte[8]);
            return clock.Read().Any.Uncertainty > TimeSpan.FromMilliseconds(250);
        }
    }

    [Fact]
    public async Task A_listener_knows_which_clients_have_waited_for_its_start()
    {
        using TcpListener inherited = new(IPAddress.Loopback, 0);
        inherited.Start();
        Uri address = new($"redis://{inherited.LocalEndpoint}");
        await using var early = await RedisSocket.ConnectAsync(address);
        await early.SendAsync("x");
        BareSockets sockets = new(null!, new() { CreateBoundListenSocket = _ => inherited.Server }, _ => true);
        await using var listener = await sockets.BindAsync(inherited.LocalEndpoint);

        await using var first = (BareConnection?)await listener.AcceptAsync();
        var accepting = listener.AcceptAsync();
        await using var idle = await RedisSocket.ConnectAsync(address);
        await using var second = await accepting;
        await using var late = await RedisSocket.ConnectAsync(address);
        await late.SendAsync("x");
        await using var third = (BareConnection?)await listener.AcceptAsync();

        Assert.Equal((true, false), (first!.HasWaitedForStart, third!.HasWaitedForStart));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 80)]
    public void Without_a_time_from_the_kernel_bytes_that_have_waited_are_as_old_as_the_process(bool hasWaited, int uncertaintyMs)
    {
        FakeTimeProvider time = new();
        ArrivalClock clock = new(null, time, new PauseWatch(time)) { SeesEachReceive = true, HasWaitedForStart = hasWaited };
        time.Advance(TimeSpan.FromMilliseconds(80));

        Assert.Equal(uncertaintyMs, clock.Read().Last.Uncertainty.TotalMilliseconds);
        Assert.Equal(TimeSpan.Zero, clock.Read().Any.Uncertainty);
    }

    [Theory]
    [InlineData(99, 0)]
    [InlineData(3000, 3000)]
    public void A_long_wait_for_room_is_a_pause_of_its_connection(int waitMs, int uncertaintyMs)
    {
        FakeTimeProvider time = new();
        ArrivalClock clock = new(null, time, pauses: null);
        var began = time.GetTimestamp();
        time.Advance(TimeSpan.FromMilliseconds(waitMs));

        clock.NoteUnread(began, time.GetTimestamp());

        Assert.Equal(uncertaintyMs, clock.Read().Any.Uncertainty.TotalMilliseconds);
        Assert.Equal(TimeSpan.Zero, clock.Read().Any.Uncertainty);
    }

    [Theory]
    [InlineData(2, 6)]
    [InlineData(12, 3)]
    public void Waits_for_room_add_up_while_bytes_are_left_but_not_for_ever(int waits, int uncertainSeconds)
    {
        FakeTimeProvider time = new();
        ArrivalClock clock = new(null, time, pauses: null);

        for (var wait = 0; wait < waits; wait++)
        {
            var began = clock.Read(hasFilledBuffer: true).Last.Latest;
            time.Advance(TimeSpan.FromSeconds(3));
            clock.NoteUnread(began, time.GetTimestamp());
        }

        Assert.Equal(uncertainSeconds, clock.Read().Any.Uncertainty.TotalSeconds);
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
            clock.NoteUnread(sent, resumed);
            await served.ReceiveAsync(new byte[1]);

            var arrived = clock.Read().Last.Latest;

            Assert.InRange(arrived, sent, clock.Read().Last.Latest);
            return arrived < resumed;
        }
    }
}
