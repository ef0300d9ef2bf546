namespace Holdfast.Messaging;

/// <summary>The subscriptions of one client, with the changes of the transaction so far. It does no I/O.</summary>
public sealed class SubscriptionPlan(Subscriber subscriber)
{
    private readonly OrderedDictionary<Topic, bool> _changes = [];
    private readonly int[] _counts = [.. Enum.GetValues<TopicKind>().Select(subscriber.Topics.CountOf)];

    public Subscriber Subscriber => subscriber;

    /// <summary>True for a new subscription, and false for one that ends.</summary>
    public IReadOnlyDictionary<Topic, bool> Changes => _changes;

    /// <summary>What the new subscriptions add to the limits of <see cref="Subscriptions"/>.</summary>
    public (long Bytes, int Patterns) Growth { get; set; }

    public bool HasAny => _counts.Sum() > 0;

    public bool Has(Topic topic) =>
        _changes.TryGetValue(topic, out var isSubscribed) ? isSubscribed : subscriber.Topics.Contains(topic);

    public List<Topic> ListOf(TopicKind kind) =>
        [.. subscriber.Topics.All.Union(_changes.Keys).Where(topic => topic.Kind == kind && Has(topic))];

    /// <summary>The number in a confirmation. Channels and patterns count together, and shard channels by themselves.</summary>
    public int CountLike(TopicKind kind) =>
        kind == TopicKind.ShardChannel ? _counts[(int)kind] : _counts[(int)TopicKind.Channel] + _counts[(int)TopicKind.Pattern];

    public void Set(Topic topic, bool isSubscribed)
    {
        if (Has(topic) != isSubscribed)
        {
            _changes[topic.Copy()] = isSubscribed;
            _counts[(int)topic.Kind] += isSubscribed ? 1 : -1;
        }
    }
}
