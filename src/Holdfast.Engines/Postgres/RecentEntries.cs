using System.Buffers.Binary;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres;

/// <summary>The copies behind <see cref="IEntryStore.Recall"/>, by the keys of their rows, in a table of a fixed size. Thread-safe.</summary>
/// <remarks>
/// An outdated copy only costs a conflict. So threads may overwrite each other's notes, and a flush needs none. A copy saves HSET
/// or EXPIRE the round trip of its read, because the commit checks the version anyway. A transaction without a commit checks the
/// version with a read. The table holds up to 32 MiB of decrypted values, until other keys take their places.
/// </remarks>
internal sealed class RecentEntries
{
    public const int MaxValueBytes = 8 * 1024;

    /// <summary>Most pages save their session within this time after its read.</summary>
    public const int LifeMs = 2_000;

    /// <summary>A conflict costs more than a read. So a key that other instances change too gets no copy for this time.</summary>
    public const int DistrustMs = 10_000;

    private readonly Note?[] _notes = new Note?[4096];

    public Entry? Find(byte[] rowKey, long nowMs) =>
        NoteOf(rowKey, nowMs)?.Entry is { } entry && (entry.EndsAtMs == 0 || entry.EndsAtMs > nowMs) ? entry : null;

    /// <param name="entry">Null for a missing one, or an unknown one.</param>
    public void Remember(byte[] rowKey, Entry? entry, long nowMs)
    {
        Note? earlier = NoteOf(rowKey, nowMs);
        if (rowKey[0] == DatabaseCode.Own || earlier is { Entry: null })
        {
            return;
        }

        if (entry?.Value is BytesValue { Length: <= MaxValueBytes } value && value != BytesValue.Omitted)
        {
            PlaceOf(rowKey) = new(rowKey, entry, nowMs + LifeMs);
        }
        else if (IsOf(PlaceOf(rowKey), rowKey) && !IsSame(earlier?.Entry, entry))
        {
            PlaceOf(rowKey) = null;
        }
    }

    public void NoteCommit(RowChange[] changes, WriteResult result, long nowMs)
    {
        foreach (RowChange change in changes)
        {
            if (change.Kind == ChangeKind.Flush)
            {
                continue;
            }

            if (result.Status != StoreStatus.Ok && NoteOf(change.Key, nowMs) is not null)
            {
                PlaceOf(change.Key) = new(change.Key, Entry: null, nowMs + DistrustMs);
            }
            else if (result.Status == StoreStatus.Ok && change.Kind != ChangeKind.Check)
            {
                Remember(change.Key, change.Result, nowMs);
            }
        }
    }

    private static bool IsOf(Note? note, byte[] rowKey) => note is not null && note.RowKey.AsSpan().SequenceEqual(rowKey);

    private static bool IsSame(Entry? copy, Entry? entry) =>
        copy is { } known && (known.Version, known.EndsAtMs) == (entry?.Version, entry?.EndsAtMs);

    private Note? NoteOf(byte[] rowKey, long nowMs) =>
        PlaceOf(rowKey) is { } note && note.UntilMs > nowMs && IsOf(note, rowKey) ? note : null;

    /// <summary>The key of a row ends with a hash.</summary>
    private ref Note? PlaceOf(byte[] rowKey) =>
        ref _notes[BinaryPrimitives.ReadUInt16LittleEndian(rowKey.AsSpan(^sizeof(ushort))) % _notes.Length];

    /// <param name="Entry">Null for a key that gets no copy.</param>
    private sealed record Note(byte[] RowKey, Entry? Entry, long UntilMs);
}
