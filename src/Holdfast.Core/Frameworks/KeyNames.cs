using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Storage;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Frameworks;

/// <summary>What the name of a key suggests. Requests ask, so nothing here allocates for a single key.</summary>
public static partial class KeyNames
{
    public const int MinIdBytes = 16;

    /// <summary>PHP's ids have 26 characters, and those of the other frameworks more. So this much of a key has no prefix.</summary>
    private const int TailBytes = 24;

    private static readonly SearchValues<byte> s_lettersAndDigits = SearchValues.Create(
        Encoding.ASCII.GetBytes(IdForm.Digits + IdForm.Small + IdForm.Capitals)
    );

    private static readonly SearchValues<byte> s_idCharacters = SearchValues.Create(
        Encoding.ASCII.GetBytes(IdForm.Base64Url + ",+/=")
    );

    /// <summary>Whether a name ends in something that a random generator has drawn, and not in words or in a user's number.</summary>
    /// <remarks>It must miss no real id, whose logout would then not be final. So a long run of letters passes, although it could be a word.</remarks>
    public static bool EndsInRandomId(ReadOnlySpan<byte> name)
    {
        const int ShortestIdOfPhp = 22;
        const int LeastSwitches = 4;
        const int JudgedBytes = 32;
        var id = name[BeforeIdCharacters(name).Length..];
        if (id.Length < MinIdBytes)
        {
            return false;
        }

        var run = id[(id.LastIndexOfAnyExcept(s_lettersAndDigits) + 1)..];
        var hasLetter = run.ContainsAnyExceptInRange((byte)'0', (byte)'9');
        return (hasLetter && run.Length >= ShortestIdOfPhp)
            || ((hasLetter || run.Length == MinIdBytes) && !id[^MinIdBytes..].ContainsAnyExcept(IdForm.HexDigits))
            || CountSwitches(id[Math.Max(0, id.Length - JudgedBytes)..], LeastSwitches) == LeastSwitches
            || IdForm.Guid.Ends(id);
    }

    /// <summary>The start of a name, up to the last character that no id has.</summary>
    public static ReadOnlySpan<byte> BeforeIdCharacters(ReadOnlySpan<byte> name) =>
        name[..(name.LastIndexOfAnyExcept(s_idCharacters) + 1)];

    /// <summary>The lock of a session has the session's key in its name.</summary>
    public static bool SaysLock(ReadOnlySpan<byte> name) =>
        name.StartsWith("lock:"u8)
        || name.IndexOf(":lock:"u8) >= 0
        || (name is [.., (byte)':' or (byte)'_' or (byte)'.', _, _, _, _] && Ascii.EqualsIgnoreCase(name[^4..], "lock"u8));

    /// <summary>All up to the last colon before the id.</summary>
    public static ReadOnlySpan<byte> PrefixOf(ReadOnlySpan<byte> name) =>
        ThroughLastColon(name.Overlaps(IdOf(name), out var idAt) ? name[..idAt] : name);

    /// <summary>The end of the random id in a name; empty if it has none. It stays the same when an application changes its prefix.</summary>
    public static ReadOnlySpan<byte> IdOf(ReadOnlySpan<byte> name)
    {
        var part = name[ThroughLastColon(name).Length..];
        if (part.Length < MinIdBytes)
        {
            // As in "session:ID:data". A long prefix has no digits as a rule.
            var start = name[..Math.Max(0, name.Length - part.Length - 1)];
            part = start[ThroughLastColon(start).Length..];
            part = part.Length >= TailBytes && part.ContainsAnyInRange((byte)'0', (byte)'9') ? part : [];
        }

        return part[Math.Max(0, part.Length - TailBytes)..];
    }

    /// <summary>A random id switches often between digits, capitals and small letters. "throttle_user_17" does not.</summary>
    public static bool HasRandomId(ReadOnlySpan<byte> name) => CountSwitches(IdOf(name), most: 3) == 3;

    /// <summary>Whether a key with the same end as a session's has only another id. A visitor has then edited the cookie.</summary>
    public static bool IsEditedCopy(ReadOnlySpan<byte> session, ReadOnlySpan<byte> other, Framework? framework) =>
        !other.SequenceEqual(session)
        && PrefixOf(other).SequenceEqual(PrefixOf(session))
        && (
            !PrefixOf(session).IsEmpty
            || (framework?.Keys is [{ Prefix.Length: > 0 and var length }] && session.CommonPrefixLength(other) >= length)
        );

    /// <summary>Returns the common start of some keys and a star. It has no id, so it may be shown.</summary>
    /// <param name="framework">Null if it is unknown.</param>
    public static string PatternOf(IReadOnlyList<SessionKey> keys, Framework? framework)
    {
        var first = Databases.NameOf(keys[0]).Span;
        var start =
            framework is not null ? framework.PrefixIn(first)
            : first.Overlaps(IdOf(first), out var idAt) ? first[..idAt]
            : PrefixOf(first);
        foreach (var key in keys)
        {
            start = start[..start.CommonPrefixLength(Databases.NameOf(key).Span)];
        }

        // The keys can all belong to one user or session, whose id is then in their prefix.
        var text = Encoding.ASCII.GetString(start);
        var words = text.Split(':').TakeWhile(part => Word().IsMatch(part) && !HasRandomId(Encoding.ASCII.GetBytes(part)));
        return text[..Math.Min(text.Length, words.Sum(word => word.Length + 1))] + "*";
    }

    /// <summary>A hash of the id, or else of the whole name.</summary>
    public static ulong HashOfId(ReadOnlySpan<byte> name, ulong seed) =>
        Hash(IdOf(name) is { IsEmpty: false } id ? id : name, seed);

    public static ulong Hash(ReadOnlySpan<byte> bytes, ulong seed)
    {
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

    /// <summary>Counts the neighbours of which one is a digit, a capital or a small letter, and the other is another of those three.</summary>
    private static int CountSwitches(ReadOnlySpan<byte> id, int most)
    {
        var switches = 0;
        for (var index = 1; index < id.Length && switches < most; index++)
        {
            var (before, next) = ((char)id[index - 1], (char)id[index]);
            var differs = char.GetUnicodeCategory(before) != char.GetUnicodeCategory(next);
            switches += differs && char.IsAsciiLetterOrDigit(before) && char.IsAsciiLetterOrDigit(next) ? 1 : 0;
        }

        return switches;
    }

    private static ReadOnlySpan<byte> ThroughLastColon(ReadOnlySpan<byte> name) => name[..(name.LastIndexOf((byte)':') + 1)];

    [GeneratedRegex(@"\A[A-Za-z_.-]*[0-9]?[A-Za-z_.-]*\z")]
    private static partial Regex Word();
}
