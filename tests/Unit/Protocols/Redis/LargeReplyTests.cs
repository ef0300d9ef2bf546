using System.Collections.Concurrent;
using System.Text;
using Holdfast.Storage;
using Holdfast.Threading;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Reads of large values, while other clients hold a part of <c>limits.max_buffered_bytes</c>.</summary>
public sealed class LargeReplyTests
{
    private const int Budget = 8 << 20;
    private const int ValueBytes = 1_000_000;
    private const string Never = "-OOM the command needs more bytes than fit into limits.max_buffered_bytes";
    private const string Later = "-LOADING limits.max_buffered_bytes is used up, try again";

    private static readonly string[] s_keys = [.. Enumerable.Range(0, 12).Select(number => $"k{number}")];

    private readonly StoreRecorder _recorder = new();

    [Theory]
    [InlineData(12, 0, Never)]
    [InlineData(12, Budget / 2, Never)]
    [InlineData(6, Budget / 2, Later)]
    [InlineData(6, 0, "*6")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Only_a_reply_that_could_fit_later_is_told_to_try_again(int keys, int heldBytes, string reply)
    {
        await using var server = await StartAsync();
        await using var holder = await HoldAsync(server, heldBytes);
        await using var client = await server.ConnectAsync();

        Assert.StartsWith(reply, await client.AskAsync(["MGET", .. s_keys[..keys]]), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_pipeline_without_room_is_refused_without_decrypting_its_values_and_small_values_are_served()
    {
        await using var server = await StartAsync();
        await using var holder = await HoldAsync(server, Budget - (ValueBytes * 3 / 4));
        await using var client = await server.ConnectAsync();

        var replies = await client.PipelineAsync([.. s_keys.Select(key => $"GET {key}"), "GET small", "GET absent"]);

        Assert.Equal([.. s_keys.Select(_ => Later), "$2\r\nin", "$-1"], replies);
        Assert.InRange(_recorder.ReturnedBytes, 0, 2 * ValueBytes);
        Assert.InRange(CountReadKeys(), s_keys.Length, 2 * s_keys.Length);
        await holder.AskAsync("DISCARD");
        Assert.StartsWith($"${ValueBytes}", await client.AskAsync("GET", "k0"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_pipeline_whose_values_fit_only_one_by_one_reads_each_key_at_most_three_times()
    {
        await using var server = await StartAsync();
        await using var holder = await HoldAsync(server, Budget - (ValueBytes * 5 / 2));
        await using var client = await server.ConnectAsync();

        var replies = await client.PipelineAsync([.. s_keys.Select(key => $"GET {key}")]);

        Assert.All(replies, reply => Assert.StartsWith($"${ValueBytes}", reply, StringComparison.Ordinal));
        Assert.InRange(CountReadKeys(), s_keys.Length, 3 * s_keys.Length);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_read_that_the_store_begins_again_is_counted_once()
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        await using var holder = await HoldAsync(server, Budget / 2);

        Assert.StartsWith(Later, await client.AskAsync(["MGET", .. s_keys[..7]]), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Long_reads_leave_a_thread_to_the_others()
    {
        await using var server = await StartAsync();
        SessionKey[] keys = [.. s_keys[..3].Select(key => new SessionKey(Encoding.UTF8.GetBytes(key)))];
        var (running, allowed) = (0, Math.Max(1, Environment.ProcessorCount - 1));
        ConcurrentBag<int> seen = [];

        await Task.WhenAll(
            Enumerable
                .Range(0, 4 * Environment.ProcessorCount)
                .Select(_ => _recorder.Store.ReadManyAsync(keys, Linger, CancellationToken.None).AsTask())
        );

        Assert.InRange(seen.Max(), 1, allowed);

        bool Linger(int index, int length)
        {
            if (index == keys.Length - 1)
            {
                seen.Add(Interlocked.Increment(ref running));
                SpinWait.SpinUntil(() => Volatile.Read(ref running) > allowed, TimeSpan.FromMilliseconds(50));
                Interlocked.Decrement(ref running);
            }

            return false;
        }
    }

    [Fact]
    public void A_turn_ends_after_a_mebibyte_as_after_512_requests()
    {
        ThreadTurn.Begin();
        Assert.Equal(511, Enumerable.Range(0, 1000).TakeWhile(_ => !ThreadTurn.IsOver()).Count());
        Assert.False(ThreadTurn.IsOver(requests: 0));

        ThreadTurn.NoteBytes(1 << 20);

        Assert.True(ThreadTurn.IsOver(requests: 0));
    }

    private int CountReadKeys() => _recorder.TakeCalls().Sum(call => call.Split(' ').Length - 1);

    /// <summary>Returns a client whose open transaction holds so much of the budget.</summary>
    private static async Task<RedisSocket> HoldAsync(EmbeddedServer server, int bytes)
    {
        const int PartBytes = 100_000;
        var holder = await server.ConnectAsync();
        await holder.AskAsync("MULTI");
        for (var part = 0; part < bytes / PartBytes; part++)
        {
            Assert.Equal("+QUEUED\r\n", await holder.AskAsync("SET", "held", new string('h', PartBytes)));
        }

        return holder;
    }

    private async Task<EmbeddedServer> StartAsync()
    {
        var server = await EmbeddedServer.StartAsync(options => options.Limits.MaxBufferedBytes = Budget, recorder: _recorder);
        await using var client = await server.ConnectAsync();
        foreach (var key in s_keys)
        {
            await client.AskAsync("SET", key, new string('v', ValueBytes));
        }

        await client.AskAsync("SET", "small", "in");
        _recorder.TakeCalls();
        return server;
    }
}
