using Holdfast.Access;
using Holdfast.Messaging;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands that publish, and that ask about subscribers. They see the subscribers of all instances.</summary>
internal static class MessageCommands
{
    private static readonly Subcommands s_pubSub = new(
        [
            new("CHANNELS", -2, call => ListAsync(call, TopicKind.Channel)),
            new("NUMSUB", -2, call => CountAsync(call, TopicKind.Channel)),
            new("NUMPAT", 2, CountPatternsAsync),
            new("SHARDCHANNELS", -2, call => ListAsync(call, TopicKind.ShardChannel)),
            new("SHARDNUMSUB", -2, call => CountAsync(call, TopicKind.ShardChannel)),
        ],
        notOffered: ""
    );

    public static readonly Command[] Rows =
    [
        Publish("PUBLISH", TopicKind.Channel),
        Publish("SPUBLISH", TopicKind.ShardChannel),
        .. SubscriptionCommands.Rows,
        new("PUBSUB", s_pubSub, Traits.NeedsMessages | Traits.Slow),
    ];

    /// <summary>A name that a client has sent, if its caller has the right for it.</summary>
    /// <exception cref="CommandException">The caller lacks it.</exception>
    public static Topic TopicAt(Call call, int index, TopicKind kind, Rights needed)
    {
        Topic topic = new(kind, ScanOptions.PatternAt(call, index, "channel or a pattern"));
        call.Client.Login.TryFindCaller(out var caller);
        if (caller is not null && ChannelRights.FindMissing(caller, needed, topic) is not Rights.None and var missing)
        {
            throw Probes.Quieten(Errors.ForbiddenChannel(caller, missing), call.Arguments);
        }

        return topic;
    }

    private static Command Publish(string name, TopicKind kind) =>
        new(
            name,
            3,
            Keys.None,
            Operation.Publish,
            async call =>
                Reply.Integer(
                    await call.Transaction.Outbox.PublishAsync(TopicAt(call, 1, kind, Rights.Write), call.Arguments[2])
                ),
            Traits.NeedsMessages
        );

    /// <summary>Channels can contain session ids, so this needs the right that shows keys.</summary>
    private static async ValueTask<Reply> ListAsync(Call call, TopicKind kind)
    {
        if (call.Arguments.Count > 3)
        {
            throw Errors.UnknownSubcommandOrArity(call.Command!, call.Arguments);
        }

        call.Client.Login.TryFindCaller(out var caller);
        if (caller?.Rights.HasFlag(Rights.List) is false)
        {
            throw Errors.ForbiddenChannel(caller, Rights.List);
        }

        Topic? pattern = call.Arguments.Count == 3 ? new(TopicKind.Pattern, ScanOptions.PatternAt(call, 2)) : null;
        var channels = await call.Transaction.Outbox.AskAudienceAsync(audience => audience.ListAsync(kind));
        return Reply.Strings(
            from channel in channels
            where pattern?.Matches(channel with { Kind = TopicKind.Channel }) is not false
            where caller is null || ChannelRights.FindMissing(caller, Rights.List, channel) == Rights.None
            select channel.Name
        );
    }

    private static async ValueTask<Reply> CountAsync(Call call, TopicKind kind)
    {
        List<Reply> replies = [];
        for (var index = 2; index < call.Arguments.Count; index++)
        {
            var channel = TopicAt(call, index, kind, Rights.Read);
            replies.Add(Reply.String(channel.Name));
            replies.Add(Reply.Integer(await call.Transaction.Outbox.AskAudienceAsync(audience => audience.CountAsync(channel))));
        }

        return Reply.Array([.. replies]);
    }

    private static async ValueTask<Reply> CountPatternsAsync(Call call) =>
        Reply.Integer(await call.Transaction.Outbox.AskAudienceAsync(audience => audience.CountPatternsAsync()));
}
