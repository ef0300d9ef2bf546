namespace Holdfast.Messaging;

/// <summary>The topics of one client, in the order of their subscription.</summary>
public sealed class TopicSet
{
    private readonly Dictionary<Topic, long> _places = [];
    private readonly int[] _counts = new int[Enum.GetValues<TopicKind>().Length];
    private long _nextPlace;

    public int Count => _places.Count;

    public IEnumerable<Topic> All => _places.OrderBy(topic => topic.Value).Select(topic => topic.Key);

    /// <summary>The changes that end all subscriptions.</summary>
    public Dictionary<Topic, bool> Ending() => All.ToDictionary(topic => topic, _ => false);

    public int CountOf(TopicKind kind) => _counts[(int)kind];

    public bool Contains(Topic topic) => _places.ContainsKey(topic);

    /// <summary>Returns whether that has changed the set.</summary>
    public bool Set(Topic topic, bool isSubscribed)
    {
        var hasChanged = isSubscribed ? _places.TryAdd(topic, _nextPlace++) : _places.Remove(topic);
        _counts[(int)topic.Kind] += hasChanged ? (isSubscribed ? 1 : -1) : 0;
        return hasChanged;
    }
}
