using System.Text;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Users.Sampling;

/// <summary>What the name of a key suggests. Every request asks, so nothing here allocates.</summary>
internal static class KeyNames
{
    private const int MinIdBytes = 16;

    /// <summary>PHP's ids have 26 characters, and those of the other frameworks more. So this much of a key has no prefix.</summary>
    private const int TailBytes = 24;

    /// <summary>The default keys of most frameworks have this word. Those of Laravel and ASP.NET Core do not.</summary>
    public static bool SaysSession(ReadOnlySpan<byte> name)
    {
        const uint Sess = 's' | ('e' << 8) | ('s' << 16) | ('s' << 24);
        const uint LowerCase = 0x20202020;
        for (; name.Length >= sizeof(uint); name = name[1..])
        {
            if ((ReadUInt32LittleEndian(name) | LowerCase) == Sess)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a name has the default prefix of Express, PHP, Django or Rails.</summary>
    public static bool IsOfFramework(ReadOnlySpan<byte> name) =>
        name.StartsWith("sess:"u8)
        || name.StartsWith("PHPREDIS_SESSION:"u8)
        || name.IndexOf("django.contrib.sessions"u8) >= 0
        || name.IndexOf("_session_id:"u8) >= 0;

    /// <summary>The lock of a session has the session's key in its name.</summary>
    public static bool SaysLock(ReadOnlySpan<byte> name) =>
        name.StartsWith("lock:"u8)
        || name.IndexOf(":lock:"u8) >= 0
        || (name is [.., (byte)':' or (byte)'_' or (byte)'.', _, _, _, _] && Ascii.EqualsIgnoreCase(name[^4..], "lock"u8));

    public static ReadOnlySpan<byte> PrefixOf(ReadOnlySpan<byte> name) => name[..(name.LastIndexOf((byte)':') + 1)];

    /// <summary>The end of the random id in a name; empty if it has none. It stays the same when an application changes its prefix.</summary>
    public static ReadOnlySpan<byte> IdOf(ReadOnlySpan<byte> name)
    {
        var part = name[PrefixOf(name).Length..];
        if (part.Length < MinIdBytes)
        {
            // As in "session:ID:data". A long prefix has no digits as a rule.
            var start = name[..Math.Max(0, name.Length - part.Length - 1)];
            part = start[PrefixOf(start).Length..];
            part = part.Length >= TailBytes && part.ContainsAnyInRange((byte)'0', (byte)'9') ? part : [];
        }

        return part[Math.Max(0, part.Length - TailBytes)..];
    }

    /// <summary>A random id switches often between digits, capitals and small letters. "throttle_user_17" does not.</summary>
    public static bool HasRandomId(ReadOnlySpan<byte> name)
    {
        const int MinSwitches = 3;
        var id = IdOf(name);
        var switches = 0;
        for (var index = 1; index < id.Length; index++)
        {
            var (before, next) = ((char)id[index - 1], (char)id[index]);
            var differs = char.GetUnicodeCategory(before) != char.GetUnicodeCategory(next);
            switches += differs && char.IsAsciiLetterOrDigit(before) && char.IsAsciiLetterOrDigit(next) ? 1 : 0;
        }

        return switches >= MinSwitches;
    }

    /// <summary>A hash of the id, or else of the whole name.</summary>
    public static ulong HashOfId(ReadOnlySpan<byte> name, ulong seed)
    {
        var bytes = IdOf(name) is { IsEmpty: false } id ? id : name;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            seed = Mix(seed ^ ReadUInt64LittleEndian(bytes));
        }

        ulong rest = 1;
        foreach (var one in bytes)
        {
            rest = (rest << 8) | one;
        }

        return Mix(Mix(seed ^ rest));
    }

    public static ulong Mix(ulong value) => Math.BigMul(value, 0x9E3779B97F4A7C15, out var low) ^ low;
}
