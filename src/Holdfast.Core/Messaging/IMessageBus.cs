using Holdfast.Storage;

namespace Holdfast.Messaging;

/// <summary>The way from publishers to subscribers. Each failure is a <see cref="StoreFailedException"/>. Thread-safe.</summary>
public interface IMessageBus
{
    /// <summary>Hands messages over, in their order and at most once. One call at a time.</summary>
    ValueTask SendAsync(IReadOnlyList<Message> messages, CancellationToken cancellationToken);
}

/// <summary>The bus of the old store, while a move forwards to it. Its clients and Holdfast's then hear each other.</summary>
public interface IOldBus : IMessageBus
{
    /// <summary>False until a move has another store.</summary>
    bool MayBeInUse { get; }

    /// <summary>Whether messages must take this bus now. The old store then also sends the key events.</summary>
    ValueTask<bool> IsInUseAsync(CancellationToken cancellationToken);

    /// <param name="own">The old store does not tell its patterns. So of their subscribers, only these count as receivers.</param>
    ValueTask<IAudience> FindAudienceAsync(Subscriptions own, CancellationToken cancellationToken);

    /// <summary>Gives a subscriber the same subscriptions in the old store. If those end, the subscriber is dropped.</summary>
    Task MirrorAsync(Subscriber subscriber, IReadOnlyDictionary<Topic, bool> changes, CancellationToken cancellationToken);

    /// <summary>Turns on key events in the old store, beside those that it sends already.</summary>
    Task AddKeyEventsAsync(string letters, CancellationToken cancellationToken);
}
