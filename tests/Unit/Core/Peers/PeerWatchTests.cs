using System.Net;
using System.Text.Json;
using Holdfast.Health;
using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Holdfast.Tests.Health;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Peers;

/// <summary>The instance cannot read its probe, and its peer serves. The test gives each tick of the rule's clock itself.</summary>
public sealed class PeerWatchTests
{
    private const int TicksPerSecond = 4;

    private int _questions;

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_slow_start_does_not_count_towards_the_three_seconds()
    {
        using CancellationTokenSource stopping = new();
        using MeasuredMeters meters = new();
        using HttpListener listener = new();
        var peer = Row("peer", Ports.Free());
        listener.Prefixes.Add(peer.Urls[0].ToString());
        listener.Start();
        await using ScriptedStore store = new();
        store.OnGet = key => key == RecordFamilies.StorageId.Key ? new(ReadResult.Unavailable("silent")) : null;
        await new InstanceList(store).UpdateAsync(rows => InstanceList.Renew(rows, peer, isFirst: true, store.NowMs), default);
        var health = TestInstance.CreateHealth(store, TimeProvider.System, NullLogger.Instance, hasPeers: true, stopping.Token);
        using PeerWatch watch = new(
            new(Row("own", 1)),
            mayLeave: true,
            store,
            health,
            readClientsFail: () => false,
            meters,
            TimeProvider.System,
            NullLogger.Instance
        );
        var loops = watch.Loops().ToDictionary();
        loops.Remove("pool", out var judge);
        List<Task> running = [AnswerAsync(listener, peer, stopping.Token), .. loops.Values.Select(run => run(stopping.Token))];

        await PassAsync(judge!, seconds: 2);
        await PassAsync(judge!, seconds: 2);
        running.Add(health.WatchAsync(stopping.Token));
        await Eventually.TrueAsync(() => health.Phase == ServicePhase.Ready, "the end of the start");
        await PassAsync(judge!, seconds: 2);

        Assert.Null(health.LeftPool);
        await Eventually.TrueAsync(
            async () =>
            {
                await PassAsync(judge!, seconds: 1);
                return health.LeftPool == PoolRule.PeerServes;
            },
            "the exit from the pool"
        );
        await stopping.CancelAsync();
        await Task.WhenAll(running)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Theory]
    [InlineData("""{"id":"a","place":"b","state":"Serving"}""", false)]
    [InlineData("""{"id":"a","place":"b","state":"Serving","clientsFail":true}""", true)]
    public void An_answer_has_the_flag_only_while_clients_fail(string json, bool clientsFail)
    {
        PeerAnswer answer = new("a", "b", PeerState.Serving) { ClientsFail = clientsFail };

        Assert.Equal(answer, JsonSerializer.Deserialize(json, PeerJson.Default.PeerAnswer));
        Assert.Equal(json, JsonSerializer.Serialize(answer, PeerJson.Default.PeerAnswer));
    }

    [Fact]
    public async Task A_sign_off_is_repeated_after_a_conflict()
    {
        await using ScriptedStore store = new();
        InstanceList list = new(store);
        await list.UpdateAsync(_ => [Row("own", 1), Row("peer", 2)], default);
        var conflicts = 2;
        store.OnSet = _ => conflicts-- > 0 ? new(WriteResult.Exists) : null;

        await list.RemoveAsync("own", default);

        Assert.Equal("peer", Assert.Single((await list.UpdateAsync(_ => null, default))!).Id);
    }

    [Theory]
    [InlineData("Stopping", true)]
    [InlineData("Serving", false)]
    public void A_silent_peer_stays_retired_if_it_was_stopping(string last, bool isRetired)
    {
        var row = Row("peer", 1);
        var first = Peer.Silent(row, new(row, Enum.Parse<PeerState>(last)), 1_000, 1_000);

        Assert.Equal(isRetired, Peer.Silent(row, first, 300_000, 300_000).IsRetired);
    }

    private static InstanceRow Row(string id, int port) =>
        new(id, id, $"127.0.0.1:{port}", [new($"http://127.0.0.1:{port}")], "0.4.0", default, new Dictionary<string, string>());

    /// <summary>Gives the ticks, and waits until the rule has an answer of the peer from after them.</summary>
    private async Task PassAsync(Func<CancellationToken, Task> judge, int seconds)
    {
        for (var tick = 0; tick < seconds * TicksPerSecond; tick++)
        {
            // A loop that is cancelled from the start takes one step.
            await judge(new(canceled: true)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var before = Volatile.Read(ref _questions);
        await Eventually.TrueAsync(() => Volatile.Read(ref _questions) >= before + 2, "two questions to the peer");
    }

    private async Task AnswerAsync(HttpListener listener, InstanceRow peer, CancellationToken stopping)
    {
        var answer = JsonSerializer.SerializeToUtf8Bytes(
            new PeerAnswer(peer.Id, peer.Place, PeerState.Serving),
            PeerJson.Default.PeerAnswer
        );
        while (true)
        {
            var question = await listener.GetContextAsync().WaitAsync(stopping);
            Interlocked.Increment(ref _questions);
            question.Response.Close(answer, willBlock: false);
        }
    }
}
