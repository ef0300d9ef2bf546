using System.IO.Compression;
using System.Numerics;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads a stored value from its start, within a budget. Each method throws a <see cref="FormatException"/> if it cannot.</summary>
public sealed class ByteReader(ReadOnlyMemory<byte> bytes, ReadBudget budget)
{
    /// <param name="outer">The reader of the value that contains this one. Without it, the value gets its own budget.</param>
    public ByteReader(ReadOnlyMemory<byte> bytes, ByteReader? outer = null)
        : this(bytes, outer?.Budget ?? new(bytes.Length)) { }

    public static ReadOnlySpan<byte> GzipStart => [0x1F, 0x8B];

    public ReadBudget Budget => budget;

    public int Position { get; private set; }

    public ReadOnlySpan<byte> Rest => bytes.Span[Position..];

    public bool IsAtEnd => Position == bytes.Length;

    public byte Byte()
    {
        Require(!IsAtEnd);
        return bytes.Span[Position++];
    }

    /// <summary>The budget pays for these bytes, so the caller may copy or decode them once.</summary>
    public ReadOnlyMemory<byte> Take(BigInteger count)
    {
        Require(count >= 0 && count <= bytes.Length - Position);
        var taken = bytes.Slice(Position, (int)count);
        Spend((long)taken.Length * ReadBudget.PerTakenByte);
        Position += taken.Length;
        return taken;
    }

    /// <summary>Also skips the <paramref name="end"/>.</summary>
    public ReadOnlySpan<byte> TakeUntil(char end)
    {
        var taken = Take(Rest.IndexOf((byte)end)).Span;
        Position++;
        return taken;
    }

    public bool TrySkip(ReadOnlySpan<byte> expected)
    {
        var isThere = Rest.StartsWith(expected);
        Position += isThere ? expected.Length : 0;
        return isThere;
    }

    public void Skip(ReadOnlySpan<byte> expected) => Require(TrySkip(expected));

    public BigInteger BigEndian(BigInteger size, bool isSigned = false) => new(Take(size).Span, !isSigned, isBigEndian: true);

    public BigInteger LittleEndian(BigInteger size, bool isSigned = false) => new(Take(size).Span, !isSigned);

    /// <summary>Counts one item against the budget.</summary>
    public void CountItem() => Spend(ReadBudget.PerItem);

    public void Spend(long price) => Require(budget.TrySpend(price));

    /// <summary>Reads an item that may contain others. After an exception, <see cref="Serializer"/> restores the depth.</summary>
    public T Nested<T>(Func<T> read)
    {
        Require(budget.TryEnter());
        var item = read();
        budget.Leave();
        return item;
    }

    /// <summary>Returns a reader for the rest, which zlib or gzip has compressed. The budget pays for each buffer before it exists.</summary>
    public ByteReader Inflate()
    {
        const int FirstBufferBytes = 4 << 10;
        var isGzip = Rest.StartsWith(GzipStart);
        MemoryStream rest = new(Take(Rest.Length).ToArray());
        using Stream packed = isGzip
            ? new GZipStream(rest, CompressionMode.Decompress)
            : new ZLibStream(rest, CompressionMode.Decompress);
        byte[] plain = [];
        var length = 0;
        try
        {
            while (length == plain.Length)
            {
                var size = Math.Max(FirstBufferBytes, 2 * length);
                Spend(size);
                Array.Resize(ref plain, size);
                length += packed.ReadAtLeast(plain.AsSpan(length), size - length, throwOnEndOfStream: false);
            }
        }
        catch (Exception damage) when (damage is InvalidDataException or IOException)
        {
            throw new FormatException();
        }

        return new(plain.AsMemory(0, length), this);
    }

    /// <summary>Looks up what a reference to an earlier item means.</summary>
    public static T At<T>(List<T> earlier, BigInteger index)
    {
        Require(index >= 0 && index < earlier.Count);
        return earlier[(int)index];
    }

    /// <summary>The exception has no message, because it must not repeat a value.</summary>
    public static void Require(bool condition)
    {
        if (!condition)
        {
            throw new FormatException();
        }
    }
}
