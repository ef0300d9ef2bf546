using Holdfast.Storage;

namespace Holdfast.Observing;

/// <summary>A request that has failed, or that took so long that a client may have given up.</summary>
/// <param name="IsLostRead">True if it was a read whose client got an error, or had hung up before the reply.</param>
/// <param name="IsProxied">True if it came through a proxy, which may have repeated it on another instance.</param>
public readonly record struct Trouble(bool HasFailed, TimeSpan Took, bool IsLostRead, bool IsProxied = false)
{
    /// <summary>The shortest timeout of a framework, which is that of Rails.</summary>
    public static readonly TimeSpan SlowFrom = TimeSpan.FromSeconds(1);
}

/// <summary>Hears what happens to users. It never changes a reply. Any thread may call it, and no call waits.</summary>
public interface IUserObserver
{
    /// <summary>For each key of a served request.</summary>
    void NoteUse(in SessionKey key, in KeyUse use, IRequester client, long nowMs);

    /// <summary>Some sessions of a database that clients have used lately, and have not ended.</summary>
    IEnumerable<SessionKey> SessionsIn(int database);

    void NoteTrouble(IEnumerable<SessionKey> keys, Trouble trouble);

    /// <summary>Returns the put that stores a record. A commit takes it along, or else it goes to <see cref="AddRecord"/>.</summary>
    Change PutOf(in SessionKey key, KeyRecord record);

    /// <param name="flushes">The record of each database.</param>
    List<Change> PutsOf(IDictionary<int, KeyRecord> flushes);

    void AddRecord(Change put);

    void NoteFlushed(IDictionary<int, KeyRecord> flushes);

    /// <summary>The operator has emptied a store that cannot flush in a commit.</summary>
    void NoteTruncated();

    /// <summary>For a request with a key from a client that has logged in.</summary>
    void NoteServed(string address);

    /// <summary>For a wrong password, and for a request with a key but without a login.</summary>
    void NoteRefused(string address, ReadOnlySpan<byte> password = default);

    /// <summary>For a new login of Holdfast.AspNetCore, which is a field and no key.</summary>
    void NoteLoginBegun();

    /// <param name="removed">How many of the fields were in the index.</param>
    void NoteLoginsEnded(SessionKey index, IEnumerable<ReadOnlyMemory<byte>> fields, long removed, string origin);
}
