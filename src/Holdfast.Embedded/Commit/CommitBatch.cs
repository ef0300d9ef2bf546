using System.Buffers;
using Holdfast.Embedded.RocksDb;
using Holdfast.Sessions;

namespace Holdfast.Embedded.Commit;

/// <summary>
/// The writes of one commit. A conditional write depends on what this batch leaves under its key, or else on the database. Only the commit thread
/// thread uses this class, so nothing changes the database between the decision and the commit.
/// </summary>
internal sealed class CommitBatch(CurrentDatabase databases) : IDisposable
{
    private static readonly EntryHeader Absent = new(ExpiresAtMs: 1);

    // The state of each key after this batch.
    private readonly Dictionary<SessionKey, (EntryHeader Header, ReadOnlySequence<byte> Value)> _entries = [];

    /// <summary>The batch for RocksDB.</summary>
    public WriteBatch Writes { get; } = new();

    /// <summary>Adds the write of a request. Returns false if nothing is to be written. The request's outcome then gives the reason.</summary>
    /// <param name="request">A request that the commit thread has taken. Its key and value must not change before <see cref="Clear"/>.</param>
    /// <param name="refusesValues">True if there is too little space for values.</param>
    public bool TryAdd(WriteRequest request, long nowMs, bool refusesValues)
    {
        EntryKey key = new(request.Key.Utf8.Span, stackalloc byte[EntryKey.DigestBytes]);
        if (request.IsDelete)
        {
            Writes.Delete(key);
            _entries[request.Key] = (Absent, default);
            return true;
        }

        (EntryHeader Header, ReadOnlySequence<byte> Value) earlier = (Absent, default);
        if (request.Kind != WriteKind.Set && !_entries.TryGetValue(request.Key, out earlier))
        {
            return TryAddByDatabase(request, key, nowMs, refusesValues);
        }

        if (Decide(request, earlier.Header, nowMs, refusesValues) is { } outcome)
        {
            request.Outcome = outcome;
            return false;
        }

        Put(request, key, earlier.Value, nowMs);
        return true;
    }

    public void Clear()
    {
        Writes.Clear();
        _entries.Clear();
    }

    public void Dispose() => Writes.Dispose();

    /// <summary>The outcome of a request that writes nothing, or null if it writes.</summary>
    private static WriteResult? Decide(WriteRequest request, EntryHeader found, long nowMs, bool refusesValues)
    {
        bool isLive = !found.IsExpired(nowMs);
        return request.Kind switch
        {
            WriteKind.SetIfAbsent when isLive => WriteResult.Exists,
            WriteKind.Touch when !isLive => WriteResult.NotFound,
            WriteKind.Touch when request.Ttl.IsMetBy(found.SecondsLeft(nowMs)) => WriteResult.Ok,
            _ when refusesValues => WriteResult.OutOfSpace("free space is below storage.embedded.min_free_bytes"),
            _ => null,
        };
    }

    /// <summary>Adds a conditional write whose key is not in this batch.</summary>
    private bool TryAddByDatabase(WriteRequest request, EntryKey key, long nowMs, bool refusesValues)
    {
        using RocksDatabase? database = databases.TryAcquire();
        if (database is null)
        {
            request.Outcome = WriteResult.Unavailable("the database is being reopened");
            return false;
        }

        try
        {
            using PinnedEntry pinned = database.Get(key);
            ReadOnlySpan<byte> entry = pinned.Bytes;
            EntryHeader header = entry.IsEmpty ? Absent : EntryHeader.Read(entry);
            if (Decide(request, header, nowMs, refusesValues) is { } outcome)
            {
                request.Outcome = outcome;
                return false;
            }

            Put(request, key, new ReadOnlySequence<byte>(request.Kind == WriteKind.Touch ? key.Decrypt(entry) : []), nowMs);
            return true;
        }
        catch (RocksDbException error)
        {
            request.Outcome = WriteResult.Unavailable(error.SafeMessage);
            return false;
        }
    }

    /// <summary>Adds the request's value. A renewal writes <paramref name="earlier"/> again, because the entry's tag covers the expiry.</summary>
    private void Put(WriteRequest request, EntryKey key, in ReadOnlySequence<byte> earlier, long nowMs)
    {
        (SessionTtl ttl, ReadOnlySequence<byte> value) =
            request.Kind == WriteKind.Touch ? (request.Ttl.WithMargin, earlier) : (request.Ttl, request.Value);
        EntryHeader header = EntryHeader.For(ttl.Seconds, nowMs);
        Writes.Put(key, header, value);
        _entries[request.Key] = (header, value);
    }
}
