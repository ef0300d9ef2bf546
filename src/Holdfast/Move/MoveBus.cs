using Holdfast.Messaging;

namespace Holdfast.Move;

/// <summary>The bus of whichever store a move forwards to. A move out can begin while the service runs.</summary>
/// <param name="find">Returns null while there is none. It never does so again after it has returned one.</param>
internal sealed class MoveBus(Func<OldBus?> find) : IOldBus
{
    public bool MayBeInUse => find() is not null;

    public ValueTask<bool> IsInUseAsync(CancellationToken cancellationToken) =>
        find()?.IsInUseAsync(cancellationToken) ?? new(false);

    public ValueTask<IAudience> FindAudienceAsync(Subscriptions own, CancellationToken cancellationToken) =>
        find()!.FindAudienceAsync(own, cancellationToken);

    public ValueTask SendAsync(IReadOnlyList<Message> messages, CancellationToken cancellationToken) =>
        find()!.SendAsync(messages, cancellationToken);

    public Task MirrorAsync(
        Subscriber subscriber,
        IReadOnlyDictionary<Topic, bool> changes,
        CancellationToken cancellationToken
    ) => find()!.MirrorAsync(subscriber, changes, cancellationToken);

    public Task AddKeyEventsAsync(string letters, CancellationToken cancellationToken) =>
        find()!.AddKeyEventsAsync(letters, cancellationToken);
}
