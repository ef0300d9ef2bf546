using Holdfast.Access;
using Holdfast.Messaging;

namespace Holdfast.Redis.Clients;

/// <summary>A caller's prefixes hold for channels as for keys. A key event shows a key, so it needs the right <c>list</c> for that key.</summary>
internal static class ChannelRights
{
    /// <param name="needed"><see cref="Rights.Write"/> to publish, or <see cref="Rights.Read"/> to subscribe.</param>
    public static Rights FindMissing(Caller caller, Rights needed, Topic topic) =>
        needed == Rights.Read && KeyEvent.IsChannel(topic.LiteralStart)
            ? (Rights.Read | Rights.List) & ~caller.Rights
            : caller.FindMissing(needed, topic.LiteralStart);

    /// <summary>Ask for each message. A pattern can match key events, and the access file can have changed since the subscription.</summary>
    public static bool MayReceive(Caller caller, Message message) =>
        (
            KeyEvent.KeyIn(message) is { } key
                ? caller.FindMissing(Rights.Read | Rights.List, key.Span)
                : caller.FindMissing(Rights.Read, message.Channel.Name.Span)
        ) == Rights.None;
}
