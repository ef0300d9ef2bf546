namespace Holdfast.Messaging.Shared;

/// <summary>A member with its buckets. It does not change.</summary>
internal sealed record MemberTopics(Member Member, Bucket[] Buckets)
{
    public IEnumerable<Topic> Patterns => Buckets.SelectMany(bucket => bucket.Patterns);

    public long Count(Topic topic) => Buckets[Bucket.IndexOf(topic)].Subscribers.GetValueOrDefault(topic);

    public long CountReceivers(Topic channel) => Count(channel) + Patterns.Where(pattern => pattern.Matches(channel)).Sum(Count);
}

/// <summary>The subscriptions of all instances at one moment. It does no I/O.</summary>
internal sealed class SharedAudience(IReadOnlyList<MemberTopics> members, long nowMs) : IAudience
{
    private IEnumerable<MemberTopics> Counted => members.Where(topics => !topics.Member.IsSilent(nowMs));

    public bool MayReceive(Topic channel) => members.Any(topics => topics.CountReceivers(channel) > 0);

    public ValueTask<long> CountAsync(Topic channel) => new(Counted.Sum(topics => topics.Count(channel)));

    public ValueTask<long?> CountReceiversAsync(Topic channel) =>
        new(MayReceive(channel) ? Counted.Sum(topics => topics.CountReceivers(channel)) : null);

    public ValueTask<long> CountPatternsAsync() => new(Counted.SelectMany(topics => topics.Patterns).Distinct().Count());

    public ValueTask<IReadOnlyList<Topic>> ListAsync(TopicKind kind)
    {
        var all = Counted.SelectMany(topics => topics.Buckets).SelectMany(bucket => bucket.Subscribers.Keys);
        return new([.. all.Where(topic => topic.Kind == kind).Distinct()]);
    }
}
