using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Storage.Sealing;

/// <summary>
/// An entry of version 3: a sealed <see cref="ValueEdit"/>, followed by the whole entry that it edits. Only the id opens either, so a store
/// cannot apply the edit without a client. Only Holdfast 0.4 has written such entries.
/// </summary>
/// <remarks>
/// The edit has the header, a nonce, the length of the new value (4 bytes), the length of the edit (4), the write id of the edited entry (8),
/// the encrypted edit and a tag. The tag covers all of this, so an edit fits only the entry for which it was made.
/// <para>
/// Version 0.4 wrote an edit for a small change of a collection of 16 KiB or more. Each read that misses the cache applies the
/// edit, until the next write replaces the entry.
/// </para>
/// </remarks>
public static class EditedEntry
{
    // After the header.
    private const int ValueLengthAt = Cipher.NonceBytes;
    private const int EditLengthAt = ValueLengthAt + sizeof(int);
    private const int EditedAt = EditLengthAt + sizeof(int);
    private const int TextAt = EditedAt + sizeof(long);

    /// <summary>The size of the edit, without the entry that follows it.</summary>
    public static int PartBytes(EntryHeader header, int editLength) => header.Bytes + TextAt + editLength + Cipher.TagBytes;

    /// <summary>Negative if the entry is damaged. No value is longer than all its parts together.</summary>
    public static int ValueLength(ReadOnlySpan<byte> entry, EntryHeader header) =>
        entry.Length >= PartBytes(header, 0) && NumberAt(entry, header, ValueLengthAt) is var length && length < entry.Length
            ? length
            : -1;

    /// <summary>Whether an edit was made for this entry. Both must be whole.</summary>
    public static bool IsEditOf(ReadOnlySpan<byte> part, ReadOnlySpan<byte> entry) =>
        EntryHeader.TryRead(part, out EntryHeader header)
        && EntrySeal.WriteIdOf(entry) == BinaryPrimitives.ReadInt64LittleEndian(part[(header.Bytes + EditedAt)..]);

    /// <summary>Returns false if a bit of any part has changed.</summary>
    public static bool TryDecrypt(EntrySeal seal, ReadOnlySpan<byte> secret, ReadOnlySpan<byte> entry, Span<byte> value)
    {
        Stack<byte[]> edits = [];
        int room = entry.Length;
        while (EntryHeader.TryRead(entry, out EntryHeader header) && header.IsEdit)
        {
            if (OpenFirst(secret, header, ref entry) is not { } edit)
            {
                return false;
            }

            edits.Push(edit);
        }

        byte[] buffer = ArrayPool<byte>.Shared.Rent(room);
        int length = EntrySeal.ValueLength(entry);
        bool isWhole = seal.TryDecrypt(entry, buffer.AsSpan(0, length));
        if (isWhole)
        {
            foreach (byte[] edit in edits)
            {
                length = ValueEdit.Apply(edit, buffer, length);
            }

            buffer.AsSpan(0, length).CopyTo(value);
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return isWhole;
    }

    /// <summary>Returns the first edit, and leaves the entry that follows it. Null if either is damaged.</summary>
    private static byte[]? OpenFirst(ReadOnlySpan<byte> secret, EntryHeader header, ref ReadOnlySpan<byte> entry)
    {
        int length = ValueLength(entry, header) < 0 ? -1 : NumberAt(entry, header, EditLengthAt);
        if (length < 0 || length > entry.Length - PartBytes(header, 0))
        {
            return null;
        }

        ReadOnlySpan<byte> part = entry[..PartBytes(header, length)];
        ReadOnlySpan<byte> body = part[header.Bytes..];
        entry = entry[part.Length..];
        byte[] edit = new byte[length];
        bool fits =
            EntrySeal.ValueLength(entry) >= 0
            && IsEditOf(part, entry)
            && Cipher.Fastest.TryDecrypt(
                secret,
                body[..Cipher.NonceBytes],
                part[..(header.Bytes + TextAt)],
                body[TextAt..^Cipher.TagBytes],
                body[^Cipher.TagBytes..],
                edit
            );
        return fits ? edit : null;
    }

    private static int NumberAt(ReadOnlySpan<byte> entry, EntryHeader header, int at) =>
        BinaryPrimitives.ReadInt32LittleEndian(entry[(header.Bytes + at)..]);
}
