using Holdfast.Messaging;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>Follows, by the confirmations, what one client has subscribed to. It does no I/O.</summary>
/// <remarks>The instance limits the subscriptions, and so this copy.</remarks>
internal sealed class Subscribed
{
    private readonly TopicSet _topics = new();

    public bool IsEmpty => _topics.Count == 0;

    /// <summary>Whether the instance has wrapped the confirmations of this command in one array.</summary>
    public static bool IsWrapped(RelayedCommand request, ReadOnlySpan<byte> reply) =>
        request.Command?.Has(Traits.Subscribes) is true && reply[0] == '*';

    /// <summary>Notes a reply that <see cref="IsWrapped"/>.</summary>
    public void Note(RelayedCommand request, ReadOnlyMemory<byte> reply)
    {
        var subscribes = !request.Name.EndsWith("UNSUBSCRIBE", StringComparison.Ordinal);
        var kind = Enum.GetValues<TopicKind>().First(kind => request.Name == SubscriptionNames.Of(kind, subscribes));
        foreach (var confirmation in ReplyScanner.ItemsOf(reply))
        {
            if (ReplyScanner.StringIn(ReplyScanner.ItemsOf(confirmation)[1]) is { } name)
            {
                _topics.Set(new(kind, name.ToArray()), subscribes);
            }
        }
    }

    /// <summary>The commands that subscribe a new link to the same.</summary>
    public IEnumerable<Arguments> ToCommands()
    {
        const int TopicsPerCommand = 500;
        return from topic in _topics.All
            group topic.Name by topic.Kind into names
            from part in names.Chunk(TopicsPerCommand)
            select new Arguments([Arguments.Of(SubscriptionNames.Of(names.Key, subscribes: true))[0], .. part]);
    }
}
