namespace Holdfast.Access;

/// <summary>The rights that a line of the access file can give.</summary>
[Flags]
public enum Rights
{
    None = 0,
    Read = 1,
    Write = 2,
    Delete = 4,

    /// <summary>To see the keys that have the caller's prefixes.</summary>
    List = 8,

    /// <summary>To empty a database. It counts only for a caller with all keys.</summary>
    Flush = 16,

    /// <summary>To look a user up on the status page, and to end that user's sessions there.</summary>
    Users = 32,
}

/// <summary>A program that may use sessions.</summary>
/// <param name="Rights">The rights for the keys below.</param>
/// <param name="Prefixes">The starts of these keys; an empty one stands for all keys.</param>
public sealed record Caller(string Name, Rights Rights, IReadOnlyList<byte[]> Prefixes)
{
    /// <summary>Null if it may send every command for which it has the rights.</summary>
    public CommandRules? Commands { get; init; }

    /// <summary>The patterns of the channels of a user of a <c>redis.conf</c>. Null if the prefixes also hold for channels.</summary>
    public IReadOnlyList<byte[]>? Channels { get; init; }

    /// <summary>Whether a <c>redis.conf</c> or its <c>aclfile</c> describes this caller, and not the access file.</summary>
    public bool IsRedisUser => Channels is not null;

    /// <summary>Returns those of the needed rights that the caller does not have for a key.</summary>
    public Rights FindMissing(Rights needed, ReadOnlySpan<byte> key)
    {
        foreach (var prefix in Prefixes)
        {
            if (key.StartsWith(prefix))
            {
                return needed & ~Rights;
            }
        }

        return needed;
    }
}
