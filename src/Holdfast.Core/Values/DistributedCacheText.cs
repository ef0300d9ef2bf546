using System.Buffers;
using System.Globalization;
using System.Text;

namespace Holdfast.Values;

/// <summary>
/// The stored form of one hash: the fields absexp, sldexp and data of .NET's distributed cache, in this order. It is a string in the form in
/// which a client sends them, <c>$6 absexp $2 -1 …</c>, with a line end after each part. So HTTP can serve a session of ASP.NET Core, and
/// Kask's table can hold one.
/// </summary>
public static class DistributedCacheText
{
    public const int Fields = 3;

    private const int Items = 2 * Fields;

    /// <param name="items">Fields and values in turn.</param>
    public static bool Fits(IReadOnlyList<ReadOnlyMemory<byte>> items) =>
        items.Count == Items
        && Ascii.EqualsIgnoreCase(items[0].Span, "absexp"u8)
        && Ascii.EqualsIgnoreCase(items[2].Span, "sldexp"u8)
        && Ascii.EqualsIgnoreCase(items[4].Span, "data"u8);

    /// <summary>Puts the fields of such a hash in order, which Redis does not keep. Returns null for any other hash.</summary>
    public static List<ReadOnlyMemory<byte>>? InOrder(IReadOnlyList<ReadOnlyMemory<byte>> items)
    {
        if (items.Count != Items)
        {
            return null;
        }

        // The names have 6, 6 and 4 letters.
        var pairs = items
            .Chunk(2)
            .OrderByDescending(pair => pair[0].Length)
            .ThenBy(pair => Encoding.Latin1.GetString(pair[0].Span), StringComparer.OrdinalIgnoreCase);
        List<ReadOnlyMemory<byte>> ordered = [.. pairs.SelectMany(pair => pair)];
        return Fits(ordered) ? ordered : null;
    }

    /// <summary>The sliding expiration in whole seconds; 0 or less for none.</summary>
    public static long SlidingSeconds(IReadOnlyList<ReadOnlyMemory<byte>> items) =>
        (Integers.Parse(items[3].Span) ?? 0) / TimeSpan.TicksPerSecond;

    /// <summary>The length of <see cref="Pack"/>.</summary>
    public static long SizeOf(IReadOnlyList<ReadOnlyMemory<byte>> items) =>
        items.Sum(item => "$\r\n\r\n".Length + Integers.Format(item.Length).Length + (long)item.Length);

    public static ReadOnlyMemory<byte> Pack(IReadOnlyList<ReadOnlyMemory<byte>> items)
    {
        ArrayBufferWriter<byte> text = new(items.Sum(item => item.Length + 16));
        foreach (var item in items)
        {
            text.Write([(byte)'$', .. Integers.Format(item.Length), .. "\r\n"u8]);
            text.Write(item.Span);
            text.Write("\r\n"u8);
        }

        return text.WrittenMemory;
    }

    /// <summary>Returns null for any other string.</summary>
    public static List<ReadOnlyMemory<byte>>? Unpack(ReadOnlyMemory<byte> text)
    {
        List<ReadOnlyMemory<byte>> items = [];
        while (items.Count < Items && text.Span is [(byte)'$', ..] rest && rest.IndexOf("\r\n"u8) is > 1 and var end)
        {
            if (
                !int.TryParse(rest[1..end], NumberStyles.None, CultureInfo.InvariantCulture, out var length)
                || length > rest.Length - end - 4
                || !rest[(end + 2 + length)..].StartsWith("\r\n"u8)
            )
            {
                return null;
            }

            items.Add(text.Slice(end + 2, length));
            text = text[(end + length + 4)..];
        }

        return text.IsEmpty && Fits(items) ? items : null;
    }
}
