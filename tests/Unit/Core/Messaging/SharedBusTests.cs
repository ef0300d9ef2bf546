using System.Text;
using Holdfast.Configuration;
using Holdfast.Engines.Embedded;
using Holdfast.Limiting;
using Holdfast.Messaging;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Holdfast.Threading;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Messaging;

/// <summary>Instances that pass messages through one store. The clock stands still, so each reads the log only when a test lets it.</summary>
public sealed class SharedBusTests : IAsyncDisposable
{
    private static readonly Topic s_news = ChannelOf("news");

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly TemporaryFolder _folder = new();
    private readonly MeasuredMeters _meters = new();
    private readonly RecordingLog _log = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _loops = [];
    private readonly EmbeddedSessionStore _store;

    public SharedBusTests() =>
        _store = EmbeddedSessionStore.Open(
            new()
            {
                Path = _folder.Combine("data"),
                MinFreeBytes = 0,
                Durability = Durability.Relaxed,
            },
            _time,
            NullLogger<EmbeddedSessionStore>.Instance
        );

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_loops).ConfigureAwait(Continuations.Quietly);
        await _store.DisposeAsync();
        _stopping.Dispose();
        _meters.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Without_subscribers_nothing_is_written_and_the_probe_of_a_library_is_none()
    {
        var (broker, store) = Start();
        await SubscribeAsync(broker, ChannelOf("__Booksleeve_MasterChanged"));
        Assert.Equal(0, store.Reads);

        Assert.Null(await CountAsync(broker));
        await SendAsync(broker, "unheard");

        Assert.Equal(0, store.Commits);
    }

    [Fact]
    public async Task All_subscribers_get_the_messages_of_competing_instances_once_and_in_one_order()
    {
        Broker[] brokers = [Start().Broker, Start().Broker, Start().Broker];
        var subscribers = await Task.WhenAll(brokers.Select(broker => SubscribeAsync(broker, s_news)));
        Assert.Equal(3, await CountAsync(brokers[0]));

        await Task.WhenAll(
            brokers.Select(
                (broker, index) => SendAsync(broker, [.. Enumerable.Range(0, 40).Select(number => $"{index}:{number:00}")])
            )
        );

        var heard = await Task.WhenAll(brokers.Zip(subscribers, HearAsync));
        Assert.Equal(120, heard[0].Distinct().Count());
        Assert.All(heard, other => Assert.Equal(heard[0], other));
        Assert.All(heard[0].GroupBy(text => text[0]), sender => Assert.Equal(sender.Order(StringComparer.Ordinal), sender));
    }

    [Fact]
    public async Task A_new_subscriber_gets_no_message_from_before()
    {
        var (publisher, listener) = (Start().Broker, Start().Broker);
        var early = await SubscribeAsync(listener, s_news);
        await SendAsync(publisher, "first");

        var late = await SubscribeAsync(listener, s_news);
        await SendAsync(publisher, "second");

        Assert.Equal(["first", "second"], await HearAsync(listener, early));
        Assert.Equal(["second"], await HearAsync(listener, late));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_commit_in_doubt_sends_its_messages_once()
    {
        var ((publisher, store), listener) = (Start(), Start().Broker);
        var subscriber = await SubscribeAsync(listener, s_news);
        store.LosesNextAnswer = true;

        var sending = SendAsync(publisher, "once");
        await Eventually.TrueAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromMilliseconds(store.LosesNextAnswer ? 0 : 1));
                return sending.IsCompleted;
            },
            "the send"
        );

        await sending;
        Assert.Equal(["once"], await HearAsync(listener, subscriber));
    }

    [Fact]
    public async Task The_subscribers_of_a_silent_instance_stop_counting_and_still_get_messages_until_it_is_gone()
    {
        var (publisher, listener) = (Start().Broker, Start().Broker);
        var subscriber = await SubscribeAsync(listener, s_news);

        _time.Advance(TimeSpan.FromSeconds(7));
        Assert.Equal(0, await CountAsync(publisher));
        await SendAsync(publisher, "after an outage");
        Assert.Equal(["after an outage"], await HearAsync(listener, subscriber));
        Assert.Equal(1, await CountAsync(publisher));

        _time.Advance(TimeSpan.FromMinutes(11));
        Assert.Null(await CountAsync(publisher));

        // Another instance removes the row and its buckets. The first one stores them again.
        await SubscribeAsync(publisher, ChannelOf("other"));
        await HearAsync(listener, subscriber);
        Assert.Equal(1, await CountAsync(publisher));
    }

    [Fact]
    public async Task An_instance_that_has_missed_messages_drops_its_subscribers()
    {
        var (publisher, listener) = (Start().Broker, Start().Broker);
        var subscriber = await SubscribeAsync(listener, s_news);
        await SendAsync(publisher, "missed");
        _time.Advance(TimeSpan.FromMinutes(3));

        Assert.Empty(await HearAsync(listener, subscriber));

        Assert.True(subscriber.IsDropped);
        Assert.Contains(_log.Lines, line => line.Text.Contains("has missed messages", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Instances_with_different_secrets_say_so()
    {
        var (publisher, listener) = (Start().Broker, Start(secret: "other").Broker);
        await SubscribeAsync(listener, s_news);

        Assert.Null(await CountAsync(publisher));

        Assert.Contains(_log.Lines, line => line.Text.Contains("another listing.key_file", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("old", null)]
    [InlineData("new", "old")]
    [InlineData("old", "new")]
    [InlineData("new", null)]
    public async Task While_the_secret_is_replaced_each_subscriber_counts_once_and_hears_each_message_once(
        string secret,
        string? previous
    )
    {
        Broker[] brokers = [Start("new", "old").Broker, Start(secret, previous).Broker];
        Subscriber[] subscribers = [await SubscribeAsync(brokers[0], s_news), await SubscribeAsync(brokers[1], s_news)];

        foreach (var publisher in brokers)
        {
            Assert.Equal(2, await CountAsync(publisher));
            await SendAsync(publisher, "1", "2");
            Assert.Equal(["1", "2"], await HearAsync(brokers[0], subscribers[0]));
            Assert.Equal(["1", "2"], await HearAsync(brokers[1], subscribers[1]));
        }

        Assert.DoesNotContain(_log.Lines, line => line.Text.Contains("another listing.key_file", StringComparison.Ordinal));
    }

    private static Topic ChannelOf(string name) => new(TopicKind.Channel, Encoding.ASCII.GetBytes(name));

    private static async Task<Subscriber> SubscribeAsync(Broker broker, Topic topic)
    {
        var subscriber = broker.CreateSubscriber(_ => { });
        await broker.ChangeAsync(subscriber, new Dictionary<Topic, bool> { [topic] = true }, CancellationToken.None);
        return subscriber;
    }

    private static async Task<long?> CountAsync(Broker broker) =>
        await (await broker.FindAudienceAsync(CancellationToken.None)).CountReceiversAsync(s_news);

    private static async Task SendAsync(Broker broker, params string[] payloads)
    {
        foreach (var payload in payloads)
        {
            Assert.Equal(StoreStatus.Ok, (await broker.SendAsync([new(s_news, Encoding.ASCII.GetBytes(payload))])).Status);
        }
    }

    /// <summary>Each change of a subscription lets the instance read the log, and write its row.</summary>
    private static async Task<List<string>> HearAsync(Broker broker, Subscriber subscriber)
    {
        await SubscribeAsync(broker, ChannelOf("unused"));
        List<string> heard = [];
        while (subscriber.TryTake(out var delivery))
        {
            heard.Add(Encoding.ASCII.GetString(delivery.Message.Payload.Span));
        }

        return heard;
    }

    private (Broker Broker, SharedStore Store) Start(string secret = "secret", string? previous = null)
    {
        HoldfastOptions options = new();
        SharedStore store = new(_store, secret, previous);
        Broker broker = new(
            options.Redis,
            store,
            new MessageBudget(new Limits(options.Limits, options.Redis, _meters)),
            _meters,
            _time,
            _log
        );
        _loops.Add(broker.Loops().Single(loop => loop.Name == "messages").RunAsync(_stopping.Token));
        return (broker, store);
    }

    private sealed class SharedStore(IEntryStore store, string secret, string? previous) : IEntryStore
    {
        public string[] MessageSecrets => [.. new[] { previous, secret }.OfType<string>().Distinct()];

        public long NowMs => store.NowMs;

        public int Reads { get; private set; }

        public int Commits { get; private set; }

        public bool LosesNextAnswer { get; set; }

        public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<Snapshot> ReadManyAsync(
            IReadOnlyList<SessionKey> keys,
            WantsValue wantsValue,
            CancellationToken cancellationToken
        )
        {
            Reads++;
            return store.ReadManyAsync(keys, wantsValue, cancellationToken);
        }

        public async ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
        {
            Commits++;
            var result = await store.CommitAsync(changes, cancellationToken);
            (var isLost, LosesNextAnswer) = (LosesNextAnswer, false);
            return isLost ? WriteResult.Unavailable("no answer").InDoubt(_ => new(result)) : result;
        }
    }
}
