using Holdfast.Messaging;

namespace Holdfast.Protocols.Resp.Commands;

public static class SubscriptionNames
{
    /// <summary>The command for a kind of topic, in capitals.</summary>
    public static string Of(TopicKind kind, bool subscribes) =>
        kind switch
        {
            TopicKind.Channel => "",
            TopicKind.Pattern => "P",
            TopicKind.ShardChannel => "S",
        } + (subscribes ? "SUBSCRIBE" : "UNSUBSCRIBE");
}
