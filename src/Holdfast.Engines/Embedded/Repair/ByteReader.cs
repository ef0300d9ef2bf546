namespace Holdfast.Engines.Embedded.Repair;

/// <summary>Reads RocksDB's numbers and strings from bytes that may be anything. After a failure, it returns zeros and empty strings.</summary>
internal ref struct ByteReader(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public int At { get; private set; }

    public bool HasFailed { get; private set; }

    public readonly ReadOnlySpan<byte> Rest => HasFailed ? default : _bytes[At..];

    public long Varint()
    {
        long number = 0;
        for (int shift = 0; shift < 64 && Take(1) is [var next]; shift += 7)
        {
            number |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return number;
            }
        }

        HasFailed = true;
        return 0;
    }

    /// <summary>A length, and so many bytes.</summary>
    public ReadOnlySpan<byte> Counted() => Take(Varint());

    public ReadOnlySpan<byte> Take(long count)
    {
        HasFailed |= count < 0 || count > Rest.Length;
        ReadOnlySpan<byte> taken = HasFailed ? default : Rest[..(int)count];
        At += taken.Length;
        return taken;
    }
}
