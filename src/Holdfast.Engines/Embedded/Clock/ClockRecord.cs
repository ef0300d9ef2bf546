using System.Security.Cryptography;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Clock;

/// <summary>The content of the file <c>CLOCK</c>: four numbers, the id of the boot, and a SHA-256 of them.</summary>
/// <param name="Boot">The boot to which <paramref name="Timestamp"/> belongs, or empty if that is unknown.</param>
/// <param name="Timestamp">The steady clock at the moment of <paramref name="Time"/>.</param>
internal sealed record ClockRecord(ConfirmedTime Time, Guid Boot, long Timestamp)
{
    private const int GuidBytes = 16;
    private const int ContentBytes = (4 * sizeof(long)) + GuidBytes;

    /// <summary>Returns null if the bytes are damaged.</summary>
    public static ClockRecord? Parse(byte[] bytes)
    {
        if (
            bytes.Length < ContentBytes
            || !bytes.AsSpan(ContentBytes).SequenceEqual(SHA256.HashData(bytes.AsSpan(0, ContentBytes)))
        )
        {
            return null;
        }

        using BinaryReader reader = new(new MemoryStream(bytes));
        long confirmed = reader.ReadInt64();
        ConfirmedTime time = new(
            confirmed == 0 ? null : new DateTimeOffset(confirmed, TimeSpan.Zero),
            new DateTimeOffset(reader.ReadInt64(), TimeSpan.Zero),
            new TimeSpan(reader.ReadInt64())
        );
        return new ClockRecord(time, new Guid(reader.ReadBytes(GuidBytes)), reader.ReadInt64());
    }

    public byte[] ToBytes()
    {
        byte[] content = new byte[ContentBytes];
        using BinaryWriter writer = new(new MemoryStream(content));
        writer.Write(Time.Confirmed?.UtcTicks ?? 0);
        writer.Write(Time.Candidate.UtcTicks);
        writer.Write(Time.Held.Ticks);
        writer.Write(Boot.ToByteArray());
        writer.Write(Timestamp);
        return [.. content, .. SHA256.HashData(content)];
    }
}
