using Holdfast.Messaging.Shared;

namespace Holdfast.Messaging;

/// <summary>The subscribers of this instance. It is also the whole bus of a store that no other instance shares. Thread-safe.</summary>
public sealed class Subscriptions : IMessageBus, IAudience
{
    /// <summary>The names of all subscriptions, each with <see cref="OverheadBytes"/>.</summary>
    public const long MaxBytes = 64 * 1024 * 1024;

    /// <summary>Each message is tried against each of them.</summary>
    public const int MaxPatterns = 4096;

    private const int OverheadBytes = 256;

    private readonly Lock _lock = new();
    private readonly HashSet<Subscriber> _subscribers = [];
    private readonly HashSet<Topic> _patterns = [];
    private readonly Dictionary<Topic, HashSet<Subscriber>>?[] _buckets = new Dictionary<Topic, HashSet<Subscriber>>?[
        Bucket.Count
    ];

    /// <summary>For each bucket, the number of its last change; 0 for a bucket that is not stored.</summary>
    private readonly long[] _revisions = new long[Bucket.Count];
    private long _changes;
    private long _bytes;

    /// <summary>The connections that have a subscription.</summary>
    public int Subscribers => Locked(() => _subscribers.Count);

    /// <summary>Whether other instances need to know of any subscription.</summary>
    public bool HasShared => Locked(() => _revisions.AsSpan().ContainsAnyExcept(0));

    public static long SizeOf(Topic topic) => topic.Name.Length + OverheadBytes;

    /// <summary>Whether so much more stays within the limits. Clients that subscribe at the same moment can pass them by a little.</summary>
    public bool HasRoomFor(long bytes, int patterns) =>
        Locked(() => _bytes + bytes <= MaxBytes && (patterns <= 0 || _patterns.Count + patterns <= MaxPatterns));

    /// <summary>The topics of a kind that have a subscriber.</summary>
    public int CountTopics(TopicKind kind) =>
        Locked(() => _buckets.Sum(bucket => bucket?.Keys.Count(topic => topic.Kind == kind) ?? 0));

    public bool HasPattern(Topic pattern) => Locked(() => _patterns.Contains(pattern));

    /// <param name="changes">True to subscribe to a topic, false to unsubscribe. The topics must own their bytes.</param>
    public void Change(Subscriber subscriber, IEnumerable<KeyValuePair<Topic, bool>> changes)
    {
        lock (_lock)
        {
            subscriber.NoteChange(subscriber.Topics.Contains);
            foreach (var (topic, isSubscribed) in changes)
            {
                if (subscriber.Topics.Set(topic, isSubscribed))
                {
                    Change(subscriber, topic, isSubscribed);
                }
            }

            _ = subscriber.Topics.Count > 0 ? _subscribers.Add(subscriber) : _subscribers.Remove(subscriber);
        }
    }

    public void Deliver(IEnumerable<Message> messages)
    {
        lock (_lock)
        {
            foreach (var message in messages)
            {
                foreach (var topic in _patterns.Where(pattern => pattern.Matches(message.Channel)).Prepend(message.Channel))
                {
                    foreach (var subscriber in SubscribersOf(topic) ?? [])
                    {
                        subscriber.Add(new(topic, message));
                    }
                }
            }
        }
    }

    /// <summary>Disconnects the subscribers that get messages from other instances.</summary>
    public void DropAll(DropReason reason) =>
        Locked(() => _subscribers.Where(subscriber => subscriber.Topics.All.Any(topic => !topic.IsProbe)).ToList())
            .ForEach(subscriber => subscriber.Drop(reason));

    /// <summary>Returns the revisions of all buckets, and the content of those whose revision is not the known one.</summary>
    public (long[] Revisions, Dictionary<int, Bucket> Changed) Summarize(long[]? known)
    {
        lock (_lock)
        {
            var changed = Enumerable.Range(0, Bucket.Count).Where(index => _revisions[index] != (known?[index] ?? 0));
            return ([.. _revisions], changed.ToDictionary(index => index, Summarize));
        }

        Bucket Summarize(int index) =>
            new(
                (_buckets[index] ?? [])
                    .Where(topic => !topic.Key.IsProbe)
                    .ToDictionary(topic => topic.Key, topic => topic.Value.Count)
            );
    }

    public ValueTask SendAsync(IReadOnlyList<Message> messages, CancellationToken cancellationToken)
    {
        Deliver(messages);
        return default;
    }

    public ValueTask<long> CountAsync(Topic channel) => new(Locked(() => SubscribersOf(channel)?.Count ?? 0));

    /// <remarks>Never null: a message that nobody gets costs nothing here.</remarks>
    public ValueTask<long?> CountReceiversAsync(Topic channel) =>
        new(Locked(() => SubscribersOf(channel)?.Count ?? 0) + CountByPatterns(channel));

    /// <summary>The subscriptions to patterns that match a channel.</summary>
    public long CountByPatterns(Topic channel) =>
        Locked(() => _patterns.Where(pattern => pattern.Matches(channel)).Sum(pattern => SubscribersOf(pattern)!.Count));

    public ValueTask<long> CountPatternsAsync() => new(Locked(() => _patterns.Count));

    public ValueTask<IReadOnlyList<Topic>> ListAsync(TopicKind kind) =>
        new(Locked(() => _buckets.SelectMany(bucket => bucket?.Keys.Where(topic => topic.Kind == kind) ?? []).ToList()));

    private HashSet<Subscriber>? SubscribersOf(Topic topic) => _buckets[Bucket.IndexOf(topic)]?.GetValueOrDefault(topic);

    private void Change(Subscriber subscriber, Topic topic, bool isSubscribed)
    {
        var index = Bucket.IndexOf(topic);
        var bucket = _buckets[index] ??= [];
        var subscribers = bucket.GetValueOrDefault(topic) ?? (bucket[topic] = []);
        _ = isSubscribed ? subscribers.Add(subscriber) : subscribers.Remove(subscriber);
        _bytes += isSubscribed ? SizeOf(topic) : -SizeOf(topic);
        if (subscribers.Count == 0)
        {
            bucket.Remove(topic);
            _patterns.Remove(topic);
        }
        else if (topic.Kind == TopicKind.Pattern)
        {
            _patterns.Add(topic);
        }

        if (!topic.IsProbe)
        {
            _revisions[index] = bucket.Keys.Any(other => !other.IsProbe) ? ++_changes : 0;
        }
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }
}
