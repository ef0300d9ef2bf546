using Holdfast.Storage;

namespace Holdfast.Messaging;

/// <summary>The subscribers that a message would reach now, in all instances. Each failure is a <see cref="StoreFailedException"/>.</summary>
public interface IAudience
{
    /// <summary>The subscribers of exactly this channel, without those of patterns.</summary>
    ValueTask<long> CountAsync(Topic channel);

    /// <summary>The subscriptions that get a message on this channel. Null if the message need not be sent.</summary>
    ValueTask<long?> CountReceiversAsync(Topic channel);

    /// <summary>The different patterns.</summary>
    ValueTask<long> CountPatternsAsync();

    /// <summary>The channels or shard channels that have a subscriber, each once.</summary>
    ValueTask<IReadOnlyList<Topic>> ListAsync(TopicKind kind);
}
