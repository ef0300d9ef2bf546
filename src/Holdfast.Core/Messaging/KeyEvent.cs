using System.Text;
using Holdfast.Storage;

namespace Holdfast.Messaging;

/// <summary>The messages by which Redis tells of a key. It does no I/O.</summary>
public static class KeyEvent
{
    public const string Del = "del";
    public const string Expired = "expired";

    private static ReadOnlySpan<byte> OfKey => "__keyspace@"u8;

    private static ReadOnlySpan<byte> OfEvent => "__keyevent@"u8;

    /// <summary>Whether a channel, or the literal start of a pattern, is one of key events.</summary>
    public static bool IsChannel(ReadOnlySpan<byte> name) => name.StartsWith("__key"u8);

    /// <summary>Whether a channel is that of an event that Holdfast does not send.</summary>
    public static bool IsUnsent(Topic topic) =>
        topic.LiteralStart.Length == topic.Name.Length
        && topic.Name.Span.StartsWith(OfEvent)
        && Encoding.Latin1.GetString(AfterDatabase(topic.Name).Span) is not (Del or Expired or "evicted");

    /// <summary>The name of the key that a message tells of; null for a message that is no key event.</summary>
    public static ReadOnlyMemory<byte>? KeyIn(Message message)
    {
        var channel = message.Channel.Name;
        if (channel.Span.StartsWith(OfKey))
        {
            return AfterDatabase(channel);
        }

        return channel.Span.StartsWith(OfEvent) ? message.Payload : (ReadOnlyMemory<byte>?)null;
    }

    /// <summary>Whether a key event is one that Holdfast sends too.</summary>
    public static bool IsOffered(Message keyEvent)
    {
        var name = keyEvent.Channel.Name.Span.StartsWith(OfKey) ? keyEvent.Payload : AfterDatabase(keyEvent.Channel.Name);
        return Ascii.Equals(name.Span, Del) || Ascii.Equals(name.Span, Expired);
    }

    /// <param name="name"><see cref="Del"/> or <see cref="Expired"/>.</param>
    public static IEnumerable<Message> MessagesFor(KeyEventClasses classes, string name, SessionKey key)
    {
        var database = Encoding.ASCII.GetBytes(FormattableString.Invariant($"{Databases.DatabaseOf(key.Utf8.Span)}__:"));
        var (eventName, keyName) = (Encoding.ASCII.GetBytes(name), Databases.NameOf(key).ToArray());
        if (classes.Has('K'))
        {
            yield return new(new(TopicKind.Channel, (byte[])[.. OfKey, .. database, .. keyName]), eventName)
            {
                IsKeyEvent = true,
            };
        }

        if (classes.Has('E'))
        {
            yield return new(new(TopicKind.Channel, (byte[])[.. OfEvent, .. database, .. eventName]), keyName)
            {
                IsKeyEvent = true,
            };
        }
    }

    private static ReadOnlyMemory<byte> AfterDatabase(ReadOnlyMemory<byte> channel) =>
        channel[(channel.Span.IndexOf((byte)':') + 1)..];
}
