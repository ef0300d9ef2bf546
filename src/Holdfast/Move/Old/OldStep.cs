using Holdfast.Storage;
using StackExchange.Redis;

namespace Holdfast.Move.Old;

/// <summary>What steps.lua does with the reply to a command.</summary>
internal enum StepRole
{
    /// <summary>Returns the reply with its digest.</summary>
    Read,

    /// <summary>Returns the reply alone.</summary>
    Peek,

    /// <summary>Demands the expected digest.</summary>
    SameReply,

    /// <summary>Demands the expected number of items.</summary>
    SameLength,

    /// <summary>Demands the expected number or text.</summary>
    Equal,

    /// <summary>Demands a higher number.</summary>
    Above,

    /// <summary>Runs the command after all checks, and drops the reply.</summary>
    Edit,
}

/// <summary>A command on a large collection of the other store.</summary>
/// <param name="Arguments">Those after the key. No bytes may be borrowed, because the library may keep a command after its timeout.</param>
internal sealed record OldStep(StepRole Role, SessionKey Key, string Command, params RedisValue[] Arguments)
{
    public RedisValue Expected { get; init; } = "";

    public RedisValue[] Encode() =>
        [
            Role.ToString(),
            Databases.DatabaseOf(Key.Utf8.Span)!.Value,
            Expected,
            2 + Arguments.Length,
            Command,
            Databases.NameOf(Key).ToArray(),
            .. Arguments,
        ];
}

/// <summary>What ask.lua returns.</summary>
/// <param name="Count">Of the collection. 0 if the key has another type now, or if a check has failed.</param>
/// <param name="Bytes">The memory that the replies take.</param>
/// <param name="Replies">One for each read, or none if they exceed their room.</param>
internal sealed record OldAnswer(bool IsFenced, int Count, long Bytes, OldReply[] Replies, bool HasFieldTtls);

/// <param name="Items">None for a null, and one for a string or a number. The cursor of a scan comes last.</param>
internal sealed record OldReply(string Digest, List<ReadOnlyMemory<byte>> Items);
