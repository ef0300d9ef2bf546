using System.Buffers.Binary;
using Holdfast.Storage.Sealing;

namespace Holdfast.Storage;

/// <summary>What is readable of a live entry without its key.</summary>
/// <param name="Name">As <see cref="SealedEntry.Name"/>.</param>
/// <param name="EndsAtMs">0 for never.</param>
public sealed record StoredHead(byte[] Name, long EndsAtMs, EntryHeader Header)
{
    public ulong Hash => BinaryPrimitives.ReadUInt64BigEndian(Name);

    /// <summary>Whether it was written with <see cref="Change.IsSession"/>.</summary>
    /// <remarks>The random nonce of an old entry can look like a stamp. Such an entry is still here only if it never expires.</remarks>
    public bool IsSession => Header.IsSession && (EndsAtMs != 0 || Header.TtlSeconds == 0);

    /// <summary>Also true for a string or a hash with a TTL that was written without being judged, as by version 0.7.</summary>
    public bool MayBeSession =>
        IsSession || (EndsAtMs != 0 && Header.SecretMark == 0 && Header.Kind.ToPacked() is EntryKind.Bytes or EntryKind.Hash);
}
