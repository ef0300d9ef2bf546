using System.Collections.Concurrent;
using Holdfast.Messaging;
using Holdfast.Move.Old;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Telemetry;
using StackExchange.Redis;

namespace Holdfast.Move;

/// <summary>Passes messages through the old store while a move forwards, so that they reach the subscribers of both sides.</summary>
/// <remarks>
/// Each message is published on one bus, and a subscriber listens on every bus that may be in use. So the end of a move loses and
/// repeats no message. Each subscriber has its own connection to the old store, which keeps the order across its channels.
/// </remarks>
/// <param name="findRoute">Waits for the first route.</param>
internal sealed class OldBus(OldStore old, Func<Task<IRoute>> findRoute, TimeSpan timeout, TimeProvider time, ILogger logger)
    : IOldBus
{
    /// <summary>The library sends no PUBLISH, and one script keeps a batch together.</summary>
    private const string PublishScript = "for i = 1, #ARGV, 3 do redis.call(ARGV[i], ARGV[i + 1], ARGV[i + 2]) end";

    /// <summary>Other instances learn of the change-over within a second, and publish in the old store until then.</summary>
    private static readonly TimeSpan s_lingering = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<Subscriber, OldSubscription> _mirrors = [];

    public bool MayBeInUse => true;

    private bool IsForwarding => findRoute() is { IsCompletedSuccessfully: true, Result.Kind: RouteKind.Forwarding };

    public async ValueTask<bool> IsInUseAsync(CancellationToken cancellationToken) =>
        await findRoute().WaitAsync(cancellationToken) switch
        {
            { Kind: RouteKind.Forwarding } => (await old.DescribeAsync()).HasMessages,
            RefusingRoute refusing => throw StoreFailedException.Of(WriteResult.Unavailable(refusing.Reason)),
            _ => false,
        };

    public async ValueTask<IAudience> FindAudienceAsync(Subscriptions own, CancellationToken cancellationToken) =>
        new Audience(await old.ConnectAsync(), own);

    public async ValueTask SendAsync(IReadOnlyList<Message> messages, CancellationToken cancellationToken)
    {
        await old.WaitUntilConnectedAsync(cancellationToken);
        var connection = await old.ConnectAsync();

        // The old store has sent the events of its keys itself.
        RedisValue[] arguments =
        [
            .. messages
                .Where(message => !message.IsKeyEvent)
                .SelectMany(message =>
                    new RedisValue[]
                    {
                        message.Channel.Kind == TopicKind.Channel ? "PUBLISH" : "SPUBLISH",
                        message.Channel.Name,
                        message.Payload,
                    }
                ),
        ];
        try
        {
            await (arguments.Length > 0 ? connection.EvaluateAsync(PublishScript, [], arguments) : Task.CompletedTask);
        }
        catch (StoreFailedException failure)
        {
            throw StoreFailedException.Of(failure.Result with { IsPermanent = true }); // a repeat could publish twice
        }
    }

    public async Task MirrorAsync(
        Subscriber subscriber,
        IReadOnlyDictionary<Topic, bool> changes,
        CancellationToken cancellationToken
    )
    {
        var wanted = changes.Where(change => !change.Key.IsProbe).ToList();
        if (wanted.Count == 0 || (!_mirrors.TryGetValue(subscriber, out var mirror) && !await IsInUseAsync(cancellationToken)))
        {
            return;
        }

        mirror ??= await OpenMirrorAsync(subscriber, cancellationToken);
        try
        {
            await mirror.ChangeAsync(wanted, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            // The end of the link drops the subscriber, unless the move no longer needs it.
        }
    }

    public async Task AddKeyEventsAsync(string letters, CancellationToken cancellationToken) =>
        await OnLinkAsync(
            "CONFIG",
            async (link, _, token) =>
            {
                using (link)
                {
                    var before = await link.ReadSettingAsync(KeyEventClasses.Name, token);
                    return await link.RunAsync(["CONFIG", "SET", KeyEventClasses.Name, before + letters], token);
                }
            },
            cancellationToken
        );

    private Task<OldSubscription> OpenMirrorAsync(Subscriber subscriber, CancellationToken cancellationToken) =>
        OnLinkAsync(
            "SUBSCRIBE",
            (link, primary, token) =>
            {
                var mirror = _mirrors[subscriber] = new(link, subscriber, wantsKeyEvents: () => IsForwarding);
                _ = KeepAsync(mirror, subscriber, primary);
                return Task.FromResult(mirror);
            },
            cancellationToken
        );

    /// <param name="use">Owns the link.</param>
    private async Task<T> OnLinkAsync<T>(
        string command,
        Func<RespClient, OldConnection, CancellationToken, Task<T>> use,
        CancellationToken cancellationToken
    )
    {
        var primary = await old.ConnectAsync();
        using CancellationTokenSource late = new(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await use(await OldCommands.LogInAsync(primary.Server, old.Login, either.Token), primary, either.Token);
        }
        catch (Exception failure)
            when (failure is IOException || (failure is OperationCanceledException && late.IsCancellationRequested))
        {
            var reason = $"{old.Name} does not serve {command}: {(failure as IOException)?.Message ?? "it has not answered"}";
            throw StoreFailedException.Of(
                WriteResult.Unavailable(reason) with
                {
                    IsPermanent = failure is OldCommands.RefusedException,
                }
            );
        }
    }

    /// <summary>Keeps a mirror for as long as its subscriber, its primary and the forwarding last.</summary>
    private async Task KeepAsync(OldSubscription mirror, Subscriber subscriber, OldConnection primary)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(subscriber.Ended);
        var receiving = mirror.ReceiveAsync(ending.Token);
        while (!receiving.IsCompleted && IsForwarding && old.IsPrimary(primary))
        {
            await Task.WhenAny(receiving, Task.Delay(s_checkInterval, time));
        }

        var isNeeded = IsForwarding;
        await Task.WhenAny(receiving, Task.Delay(isNeeded ? TimeSpan.Zero : s_lingering, time, ending.Token));
        await ending.CancelAsync();
        var reason = await receiving;
        if (isNeeded && !subscriber.Ended.IsCancellationRequested)
        {
            logger.SubscriberCutOff($"its subscriptions in {old.Name} have ended: {reason}");
            subscriber.Drop(DropReason.Gap);
        }

        _mirrors.TryRemove(subscriber, out _);
    }

    private sealed class Audience(OldConnection connection, Subscriptions own) : IAudience
    {
        public async ValueTask<long> CountAsync(Topic channel) =>
            (long)(await AskAsync(channel.Kind, "NUMSUB", channel.Name.ToArray()))[1];

        public async ValueTask<long?> CountReceiversAsync(Topic channel) =>
            await CountAsync(channel) + own.CountByPatterns(channel);

        public async ValueTask<long> CountPatternsAsync() => (long)await AskAsync(TopicKind.Channel, "NUMPAT");

        public async ValueTask<IReadOnlyList<Topic>> ListAsync(TopicKind kind) =>
            [.. ((byte[][])(await AskAsync(kind, "CHANNELS"))!).Select(name => new Topic(kind, name))];

        private Task<RedisResult> AskAsync(TopicKind kind, string question, params object[] arguments) =>
            connection.AskServerAsync("PUBSUB", [kind == TopicKind.Channel ? question : $"SHARD{question}", .. arguments]);
    }
}
