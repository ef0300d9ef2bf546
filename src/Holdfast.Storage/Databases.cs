using System.Text.Unicode;

namespace Holdfast.Storage;

/// <summary>Turns a database and a name of any bytes into the key of a store, and back.</summary>
/// <remarks>
/// In database 0, a name of valid UTF-8 without NUL is the key itself, so both doors and Kask see the same entries. Every other key is the
/// byte 0xFF, the database, and the name. No UTF-8 has that byte, and the service's own keys start with NUL, so the three never meet.
/// </remarks>
public static class Databases
{
    /// <summary>Every server has the databases from 0 to one less than this. The setting <c>redis.databases</c> adds more.</summary>
    public const int Count = 16;

    /// <summary>The limit of <c>redis.databases</c>.</summary>
    public const int MaxCount = 1024;

    private const byte Marker = 0xFF;

    /// <summary>Whether a name is its own key in database 0. A command asks several times, so ASCII takes one pass.</summary>
    public static bool IsPlainName(ReadOnlySpan<byte> name) =>
        !name.IsEmpty && (!name.ContainsAnyExceptInRange((byte)1, (byte)127) || (!name.Contains((byte)0) && Utf8.IsValid(name)));

    /// <summary>The key may borrow the name's bytes.</summary>
    public static SessionKey KeyOf(int database, ReadOnlyMemory<byte> name) =>
        new(database == 0 && IsPlainName(name.Span) ? name : (byte[])[Marker, .. DatabaseCode.Of(database), .. name.Span]);

    /// <summary>The database of a key; null for the service's own keys, which are in none.</summary>
    public static int? DatabaseOf(ReadOnlySpan<byte> key)
    {
        if (key is [Marker or StoredName.Marker, .. var rest] && DatabaseCode.Read(rest) is { } database)
        {
            return database;
        }

        return key.StartsWith(RecordFamily.CommonPrefix) ? null : 0;
    }

    /// <summary>The name that a client gave.</summary>
    public static ReadOnlyMemory<byte> NameOf(SessionKey key) =>
        key.Utf8.Span is [Marker, .. var rest] && DatabaseCode.Read(rest) is { } database
            ? key.Utf8[(1 + DatabaseCode.Of(database).Length)..]
            : key.Utf8;
}
