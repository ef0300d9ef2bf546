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
        (EntryHeader Header, ReadOnlySequence<byte> Value) earlier = (Absent, default);
        if (request.IsConditional && !_entries.TryGetValue(request.Key, out earlier) && !TryRead(request, key, out earlier))
        {
            return false;
        }

        if (Decide(request, earlier.Header, earlier.Value, nowMs, refusesValues) is { } outcome)
        {
            request.Outcome = outcome;
            return false;
        }

        if (request.IsDelete)
        {
            Writes.Delete(key);
            _entries[request.Key] = (Absent, default);
        }
        else
        {
            Put(request, key, earlier.Value, nowMs);
        }

        return true;
    }

    public void Clear()
    {
        Writes.Clear();
        _entries.Clear();
    }

    public void Dispose() => Writes.Dispose();

    /// <summary>The outcome of a request that writes nothing, or null if it writes.</summary>
    private static WriteResult? Decide(
        WriteRequest request, EntryHeader found, in ReadOnlySequence<byte> value, long nowMs, bool refusesValues)
    {
        bool isLive = !found.IsExpired(nowMs);
        return request.Kind switch
        {
            WriteKind.SetIfAbsent when isLive => WriteResult.Exists,
            WriteKind.SetIfPresent or WriteKind.DeleteIfPresent or WriteKind.Touch or WriteKind.Renew when !isLive => WriteResult.NotFound,
            WriteKind.Touch or WriteKind.Renew when request.Ttl.IsMetBy(found.SecondsLeft(nowMs)) => WriteResult.Ok,

            // The queue puts every later write behind this request. An earlier write of the same bytes may as well be the one that was served.
            WriteKind.Renew when !BytesOf(value).SequenceEqual(BytesOf(request.Value)) => WriteResult.Ok,
            _ when refusesValues && !request.IsDelete => WriteResult.OutOfSpace("free space is below storage.embedded.min_free_bytes"),
            _ => null,
        };
    }

    private static ReadOnlySpan<byte> BytesOf(in ReadOnlySequence<byte> value) => value.IsSingleSegment ? value.FirstSpan : value.ToArray();

    /// <summary>Reads the entry that a conditional write depends on, with its value for a renewal. After a failure, the request has its outcome.</summary>
    private bool TryRead(WriteRequest request, EntryKey key, out (EntryHeader Header, ReadOnlySequence<byte> Value) found)
    {
        found = (Absent, default);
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
            if (!entry.IsEmpty)
            {
                found = (EntryHeader.Read(entry), new ReadOnlySequence<byte>(request.IsRenewal ? key.Decrypt(entry) : []));
            }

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
            request.IsRenewal ? (request.Ttl.WithMargin, earlier) : (request.Ttl, request.Value);
        EntryHeader header = EntryHeader.For(ttl.Seconds, nowMs);
        Writes.Put(key, header, value);
        _entries[request.Key] = (header, value);
    }
}
