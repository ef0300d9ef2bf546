using Holdfast.Values;

namespace Holdfast.Messaging;

/// <summary>The numbers are stored.</summary>
public enum TopicKind : byte
{
    Channel = 0,
    Pattern = 1,

    /// <summary>Shard channels have names of their own, which no pattern matches.</summary>
    ShardChannel = 2,
}

/// <summary>What a client can subscribe to. The name can contain a session id.</summary>
public readonly record struct Topic(TopicKind Kind, ReadOnlyMemory<byte> Name)
{
    /// <summary>
    /// Each client of StackExchange.Redis subscribes to this channel, for news of another primary. There never are any. So it stays within
    /// its instance, or every site on ASP.NET would pay for subscribers.
    /// </summary>
    public bool IsProbe => Kind == TopicKind.Channel && Name.Span.SequenceEqual("__Booksleeve_MasterChanged"u8);

    /// <summary>The start that all channels of the topic have.</summary>
    public ReadOnlySpan<byte> LiteralStart =>
        Kind == TopicKind.Pattern && Name.Span.IndexOfAny(@"*?[\"u8) is >= 0 and var end ? Name.Span[..end] : Name.Span;

    /// <summary>For a pattern. As in Redis, only the empty one matches the empty name.</summary>
    public bool Matches(Topic channel) =>
        channel.Kind == TopicKind.Channel && (channel.Name.IsEmpty ? Name.IsEmpty : Glob.Matches(Name.Span, channel.Name.Span));

    /// <summary>The same topic in memory of its own.</summary>
    public Topic Copy() => new(Kind, Name.ToArray());

    public bool Equals(Topic other) => Kind == other.Kind && Name.Span.SequenceEqual(other.Name.Span);

    public override int GetHashCode() => HashCode.Combine(Kind, BytesComparer.Instance.GetHashCode(Name));

    public override string ToString() => Kind.ToString();
}
