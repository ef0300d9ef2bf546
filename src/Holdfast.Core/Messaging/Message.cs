namespace Holdfast.Messaging;

/// <summary>What a client has published, or a key event. It owns its bytes, which all its receivers share.</summary>
/// <param name="Channel">A channel or a shard channel.</param>
public sealed record Message(Topic Channel, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The object, its arrays and its place in a queue.</summary>
    private const int OverheadBytes = 160;

    /// <summary>True for a key event of this instance, until it is sent.</summary>
    public bool IsKeyEvent { get; init; }

    public long Size => (long)Channel.Name.Length + Payload.Length + OverheadBytes;

    public override string ToString() => nameof(Message);
}

/// <summary>A message for one subscriber.</summary>
/// <param name="Topic">The subscription that it matches.</param>
public readonly record struct Delivery(Topic Topic, Message Message);
