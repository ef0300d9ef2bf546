using System.Buffers;
using Holdfast.Limiting;
using Holdfast.Messaging;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Clients;

/// <summary>The messages for one client, as they go over its connection.</summary>
public sealed class Inbox(Client client, SessionService sessions) : IDisposable
{
    private static readonly Reply[] s_kinds = [Reply.String("message"), Reply.String("pmessage"), Reply.String("smessage")];

    private static readonly Refusal s_tooSlow = new(
        RefusalKind.Limit,
        $"a subscriber was disconnected, because its unread messages took {Subscriber.MaxQueuedBytes / 1024 / 1024} MiB, "
            + "or those of all took half of limits.max_buffered_bytes",
        "Find out why that program does not read its messages."
    );

    /// <summary>Null until the client has sent a command about subscriptions.</summary>
    public Subscriber? Subscriber { get; private set; }

    public bool IsSubscribed => Subscriber is { Topics.Count: > 0 };

    /// <summary>The changes of subscriptions that the running commands have asked for; null for none.</summary>
    public SubscriptionPlan? Plan { get; private set; }

    public SubscriptionPlan OpenPlan() => Plan ??= new(Subscriber ??= sessions.Broker.CreateSubscriber(NoteDrop));

    public void DiscardPlan() => Plan = null;

    /// <summary>Call this before the commands get their replies.</summary>
    public async Task ApplyPlanAsync()
    {
        if (Plan is { Changes.Count: > 0 } plan)
        {
            await sessions.Broker.ChangeAsync(plan.Subscriber, plan.Changes, client.Waiting.Stopped);
        }

        Plan = null;
    }

    /// <summary>Writes the next messages, up to a count or until they are large. Returns how many it has taken.</summary>
    public int Write(IBufferWriter<byte> output, int count, long maxBytes = long.MaxValue)
    {
        if (count > 0 && !client.Login.TryFindCaller(out _))
        {
            Subscriber!.Drop(DropReason.NotLoggedIn);
        }

        client.Login.TryFindCaller(out var caller);
        RespWriter writer = new(output, client.IsResp3 || client.Dialect.HasStrictFraming);
        var taken = 0;
        for (var bytes = 0L; taken < count && bytes < maxBytes && Subscriber!.TryTake(out var delivery); taken++)
        {
            var (topic, message) = delivery;
            bytes += message.Size;
            if (caller is null || ChannelRights.MayReceive(caller, message))
            {
                Reply[] pattern = topic.Kind == TopicKind.Pattern ? [Reply.String(topic.Name)] : [];
                writer.Write(
                    Reply.Push([
                        s_kinds[(int)topic.Kind],
                        .. pattern,
                        Reply.String(message.Channel.Name),
                        Reply.String(message.Payload),
                    ])
                );
            }
        }

        return taken;
    }

    /// <summary>Ends all subscriptions, and drops their messages. The inbox can be used again.</summary>
    public void Dispose()
    {
        if (Subscriber is { } subscriber)
        {
            Subscriber = null;
            sessions.Broker.Remove(subscriber);
        }
    }

    private void NoteDrop(DropReason reason)
    {
        if (reason != DropReason.Gap)
        {
            sessions.Refusals.Report(reason == DropReason.TooSlow ? s_tooSlow : Refusal.NotLoggedIn, client.Address);
        }

        client.Dialect.DropSubscriber(client.Connection.Abort);
    }
}
