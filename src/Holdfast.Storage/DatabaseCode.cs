namespace Holdfast.Storage;

/// <summary>The bytes that stand for a database in a key. No code is the start of another, and codes sort as their databases do.</summary>
/// <remarks>
/// The databases 0 to 15 have their number, and the service's own entries have 16. A high database, from 16 on, has 0xFF and two digits of
/// seven bits. So the last byte of every code can be raised by one, which gives the bound behind its keys.
/// </remarks>
public static class DatabaseCode
{
    public const int MaxLength = 3;

    /// <summary>The code of the service's own entries.</summary>
    public const byte Own = Databases.Count;

    /// <summary>The first byte of the code of each high database.</summary>
    public const byte High = 0xFF;

    private const int Base = 128;

    private static readonly byte[][] s_codes =
    [
        .. Enumerable
            .Range(0, Databases.MaxCount)
            .Select(
                byte[] (number) =>
                    number < Databases.Count ? [(byte)number] : [High, (byte)(number / Base), (byte)(number % Base)]
            ),
    ];

    /// <param name="database">Null for the service's own entries.</param>
    public static ReadOnlySpan<byte> Of(int? database) => database is { } number ? s_codes[number] : OwnCode;

    /// <summary>Sorts behind all keys that begin with the code of a database, and before those of the next one.</summary>
    public static byte[] After(int? database) => [.. Of(database)[..^1], (byte)(Of(database)[^1] + 1)];

    /// <summary>Returns the database with whose code the bytes begin, or null.</summary>
    public static int? Read(ReadOnlySpan<byte> bytes) =>
        bytes switch
        {
            [< Databases.Count and var database, ..] => database,
            [High, var first, < Base and var second, ..]
                when (first * Base) + second is >= Databases.Count and < Databases.MaxCount and var database => database,
            _ => null,
        };

    private static ReadOnlySpan<byte> OwnCode => [Own];
}
