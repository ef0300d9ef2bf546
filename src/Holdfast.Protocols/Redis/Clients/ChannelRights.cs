using Holdfast.Access;
using Holdfast.Messaging;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Clients;

/// <summary>
/// A caller's prefixes hold for channels as for keys, unless it has <see cref="Caller.Channels"/>. A key event shows a key, so it also needs
/// the right <c>list</c> for that key.
/// </summary>
internal static class ChannelRights
{
    /// <param name="needed"><see cref="Rights.Write"/> to publish, <see cref="Rights.Read"/> to subscribe, or <see cref="Rights.List"/>.</param>
    public static Rights FindMissing(Caller caller, Rights needed, Topic topic)
    {
        if (caller.Channels is { } patterns)
        {
            return patterns.Any(pattern => Allows(pattern, topic)) ? Rights.None : needed;
        }

        return needed == Rights.Read && KeyEvent.IsChannel(topic.LiteralStart)
            ? (Rights.Read | Rights.List) & ~caller.Rights
            : caller.FindMissing(needed, topic.LiteralStart);
    }

    /// <summary>Ask for each message. A pattern can match key events, and the access file can have changed since the subscription.</summary>
    public static bool MayReceive(Caller caller, Message message) =>
        KeyEvent.KeyIn(message) is { } key
            ? caller.FindMissing(Rights.Read | Rights.List, key.Span) == Rights.None
            : FindMissing(caller, Rights.Read, message.Channel) == Rights.None;

    /// <summary>As in Redis, a client's pattern must be the same text as the allowed one.</summary>
    private static bool Allows(byte[] pattern, Topic topic) =>
        pattern is [(byte)'*']
        || (topic.Kind == TopicKind.Pattern ? topic.Name.Span.SequenceEqual(pattern) : Glob.Matches(pattern, topic.Name.Span));
}
