using System.IO.Compression;
using System.Numerics;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads a stored value from its start, within limits. Each method throws a <see cref="FormatException"/> if it cannot.</summary>
internal sealed class ByteReader(ReadOnlyMemory<byte> bytes, ByteReader? outer = null)
{
    // Visitors can influence what a session contains. These limits are far above a real session, and bound the stack and the memory.
    private const int MaxDepth = 100;
    private const int MaxItems = 200_000;
    private const int MaxInflatedBytes = 8 << 20;

    private readonly Budget _budget = outer?._budget ?? new();

    public int Position { get; private set; }

    public ReadOnlySpan<byte> Rest => bytes.Span[Position..];

    public bool IsAtEnd => Position == bytes.Length;

    public byte Byte() => Take(1).Span[0];

    public ReadOnlyMemory<byte> Take(BigInteger count)
    {
        Require(count >= 0 && count <= bytes.Length - Position);
        Position += (int)count;
        return bytes[(Position - (int)count)..Position];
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

    /// <summary>Counts one item against the limit.</summary>
    public void CountItem() => Require(++_budget.Items <= MaxItems);

    /// <summary>Reads an item that may contain others.</summary>
    public T Nested<T>(Func<T> read)
    {
        CountItem();
        try
        {
            Require(++_budget.Depth <= MaxDepth);
            return read();
        }
        finally
        {
            _budget.Depth--;
        }
    }

    /// <summary>Returns a reader for the rest, which zlib has compressed.</summary>
    public ByteReader Inflate()
    {
        using ZLibStream packed = new(new MemoryStream(Take(Rest.Length).ToArray()), CompressionMode.Decompress);
        using MemoryStream plain = new();
        var buffer = new byte[16 << 10];
        try
        {
            for (int read; (read = packed.Read(buffer)) > 0; )
            {
                plain.Write(buffer, 0, read);
                Require(plain.Length <= MaxInflatedBytes);
            }
        }
        catch (Exception damage) when (damage is InvalidDataException or IOException)
        {
            throw new FormatException();
        }

        return new(plain.ToArray(), this);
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

    /// <summary>A value within a value shares these with the whole session.</summary>
    private sealed class Budget
    {
        public int Items { get; set; }

        public int Depth { get; set; }
    }
}
