using System.Numerics;

namespace Holdfast.Messaging.Shared;

/// <summary>A part of one instance's topics, each with its number of subscribers. A new subscription rewrites only its own part.</summary>
public sealed class Bucket(Dictionary<Topic, int> subscribers)
{
    public const int Count = 32;

    public static Bucket Empty { get; } = new([]);

    public IReadOnlyDictionary<Topic, int> Subscribers => subscribers;

    public IReadOnlyList<Topic> Patterns { get; } = [.. subscribers.Keys.Where(topic => topic.Kind == TopicKind.Pattern)];

    /// <summary>The same in all processes.</summary>
    public static int IndexOf(Topic topic)
    {
        var hash = 0u;
        foreach (var letter in topic.Name.Span)
        {
            hash = BitOperations.Crc32C(hash, letter);
        }

        return (int)(hash % Count);
    }

    public static Bucket Parse(byte[]? bytes) =>
        new(Records.Read(bytes, reader => KeyValuePair.Create(reader.ReadTopic(), reader.Read7BitEncodedInt())).ToDictionary());

    public byte[] ToBytes() => Records.Write(subscribers, (writer, topic) =>
        {
            writer.Write(topic.Key);
            writer.Write7BitEncodedInt(topic.Value);
        });
}
