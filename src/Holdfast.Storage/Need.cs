namespace Holdfast.Storage;

/// <summary>Something that a request needs, and that not every store offers for every key.</summary>
public enum Need
{
    /// <summary>The store can hold the key: its database, and the bytes of its name.</summary>
    Key,

    /// <summary>The key can be a hash, set, list or sorted set.</summary>
    Collections,

    /// <summary>
    /// The key has a version, and a commit checks its condition in the same step as its change. Without this, a condition is a read before
    /// the write.
    /// </summary>
    Conditions,

    /// <summary>The key can have a TTL beyond <see cref="SessionTtl.MaxSeconds"/>.</summary>
    LongTtl,

    /// <summary>A client can count, list and flush the key's database.</summary>
    WholeDatabase,

    /// <summary>A commit applies the changes of several keys in one step. Not about one key.</summary>
    MultiKeyCommits,

    /// <summary>One round trip reads several keys at one moment. Not about one key.</summary>
    Snapshots,

    /// <summary>A collection can be larger than one entry. Not about one key.</summary>
    LargeCollections,

    /// <summary>The store finds out whether any commit in doubt took effect. Not about one key.</summary>
    Receipts,

    /// <summary>No write passes a <see cref="Fence"/> that was raised before it. Not about one key.</summary>
    Fences,

    /// <summary>A command can flush or export all databases. Not about one key.</summary>
    AllDatabases,

    /// <summary>Counting all sessions is cheap enough for the status and the metrics. Not about one key.</summary>
    SessionCount,

    /// <summary>Messages and key events reach the subscribers of all instances. Not about one key.</summary>
    Messages,

    /// <summary>The store can keep the index of users, and has all sessions itself. Not about one key.</summary>
    UserIndex,
}
