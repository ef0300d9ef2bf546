using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Messaging;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands that subscribe and unsubscribe. Each answers with one confirmation for each of its topics.</summary>
internal static class SubscriptionCommands
{
    private const Traits Subscription = Traits.Subscribes | Traits.WhileSubscribed | Traits.NotInScripts;

    public static readonly Command[] Rows =
    [
        .. from kind in Enum.GetValues<TopicKind>()
        from row in new Command[]
        {
            new(
                SubscriptionNames.Of(kind, true),
                -2,
                Keys.None,
                Operation.Read,
                call => Subscribe(call, kind),
                Subscription | Traits.NeedsMessages
            ),
            new(SubscriptionNames.Of(kind, false), -1, Keys.None, Operation.None, call => Unsubscribe(call, kind), Subscription),
        }
        select row,
    ];

    private static readonly Refusal s_unsentEvent = new(
        RefusalKind.UnknownCommand,
        "it subscribes to a key event that Holdfast does not send",
        "Holdfast sends only 'del' and 'expired'. Use Redis for the part of the application that needs other events."
    )
    {
        IsOnlyWarning = true,
    };

    private static Reply Subscribe(Call call, TopicKind kind)
    {
        var topics = Enumerable
            .Range(1, call.Arguments.Count - 1)
            .Select(index => MessageCommands.TopicAt(call, index, kind, Rights.Read))
            .ToList();
        var plan = call.Client.Inbox.OpenPlan();
        Reserve(call, plan, [.. topics.Distinct().Where(topic => !plan.Has(topic))]);
        call.Report(topics.Exists(KeyEvent.IsUnsent) ? s_unsentEvent : null);
        return Change(call, plan, topics, subscribes: true);
    }

    private static Reply Unsubscribe(Call call, TopicKind kind)
    {
        var plan = call.Client.Inbox.OpenPlan();
        var topics =
            call.Arguments.Count == 1 ? plan.ListOf(kind) : [.. call.Arguments.From(1).Select(name => new Topic(kind, name))];
        return topics.Count == 0
            ? Sequence(call, [Confirm(call, Reply.Null, plan.CountLike(kind))])
            : Change(call, plan, topics, subscribes: false);
    }

    private static void Reserve(Call call, SubscriptionPlan plan, List<Topic> added)
    {
        var subscriptions = call.Server.Sessions.Broker.Subscriptions;
        var bytes = plan.Growth.Bytes + added.Sum(Subscriptions.SizeOf);
        var patterns =
            plan.Growth.Patterns + added.Count(topic => topic.Kind == TopicKind.Pattern && !subscriptions.HasPattern(topic));
        plan.Growth = subscriptions.HasRoomFor(bytes, patterns)
            ? (bytes, patterns)
            : throw Errors.Of(
                OperationException.Beyond(
                    $"the subscriptions of an instance may take {Subscriptions.MaxBytes / 1024 / 1024} MiB, and have {Subscriptions.MaxPatterns} patterns",
                    "Check that the application unsubscribes, or spread its subscribers over more instances."
                )
            );
    }

    private static Reply Change(Call call, SubscriptionPlan plan, List<Topic> topics, bool subscribes)
    {
        var confirmations = new Reply[topics.Count];
        foreach (var (index, topic) in topics.Index())
        {
            plan.Set(topic, subscribes);
            confirmations[index] = Confirm(call, Reply.String(topic.Name), plan.CountLike(topic.Kind));
        }

        return Sequence(call, confirmations);
    }

    private static Reply Confirm(Call call, Reply topic, int count) =>
        Reply.Push(Reply.String(call.Command!.Name.ToLowerInvariant()), topic, Reply.Integer(count));

    private static Reply Sequence(Call call, Reply[] confirmations) =>
        call.Client.Dialect.HasStrictFraming ? Reply.Array(confirmations) : Reply.Sequence(confirmations);
}
