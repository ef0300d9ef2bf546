namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>Numbers as the bytes of a string, for <c>struct</c> and <c>cmsgpack</c>.</summary>
internal static class BinaryNumbers
{
    public static void Add(TextBuilder bytes, ulong bits, int size, bool isBigEndian)
    {
        for (var index = 0; index < size; index++)
        {
            var place = isBigEndian ? size - 1 - index : index;
            bytes.Add(place < sizeof(ulong) ? (char)(byte)(bits >> (8 * place)) : '\0');
        }
    }

    public static double ReadWhole(ReadOnlySpan<char> bytes, bool isBigEndian, bool hasSign)
    {
        var bits = ReadBits(bytes, isBigEndian);
        var unused = 8 * Math.Max(0, sizeof(ulong) - bytes.Length);
        return hasSign ? (double)((long)(bits << unused) >> unused) : bits;
    }

    public static double ReadFloat(ReadOnlySpan<char> bytes, bool isBigEndian) =>
        bytes.Length == sizeof(float)
            ? BitConverter.UInt32BitsToSingle((uint)ReadBits(bytes, isBigEndian))
            : BitConverter.UInt64BitsToDouble(ReadBits(bytes, isBigEndian));

    private static ulong ReadBits(ReadOnlySpan<char> bytes, bool isBigEndian)
    {
        ulong bits = 0;
        for (var index = 0; index < bytes.Length; index++)
        {
            bits = (bits << 8) | bytes[isBigEndian ? index : bytes.Length - 1 - index];
        }

        return bits;
    }
}
