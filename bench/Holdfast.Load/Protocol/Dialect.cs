namespace Holdfast.Load.Protocol;

/// <summary>How a server is spoken to.</summary>
internal enum Dialect
{
    /// <summary>Kask's contract: Holdfast and the bare host.</summary>
    Kask,

    /// <summary>webdis: Redis commands as paths.</summary>
    Webdis,

    /// <summary>The protocol of Redis.</summary>
    Redis,
}

/// <summary>What is asked.</summary>
internal enum Operation
{
    /// <summary>Reads of keys that are stored.</summary>
    GetHit,

    /// <summary>Reads of keys that were never stored.</summary>
    GetMiss,

    /// <summary>Writes, with a TTL of one day.</summary>
    Post,

    /// <summary>Writes of every key once, in order, to fill a store.</summary>
    Fill,

    /// <summary>Redis only. As phpredis does: takes a lock with SET NX, runs <see cref="RenewalPage"/>, and deletes the lock with a script.</summary>
    LockedPage,

    /// <summary>Redis only. A page of Express or PHP: GET, then EXPIRE.</summary>
    RenewalPage,

    /// <summary>Redis only. A page of Laravel: GET, then SETEX of the same bytes.</summary>
    WritePage,

    /// <summary>Redis only. A page of Rails: GET, then SETEX of a changed value.</summary>
    ChangePage,

    /// <summary>Redis only. Writes every session once, as a hash like that of Spring Session.</summary>
    FillHashes,

    /// <summary>Redis only. The work of a page with such a hash: HGETALL, HMSET of one field, PEXPIREAT.</summary>
    HashPage,

    /// <summary>Redis only. Writes one hash that has a field for every session.</summary>
    FillFields,

    /// <summary>Redis only. Changes one field of that hash.</summary>
    FieldChange,

    /// <summary>Redis only. Writes one set that has a member for every session.</summary>
    FillMembers,

    /// <summary>Redis only. A login and a logout in that set: SADD of a new member, then SREM of it.</summary>
    MemberChange,
}
