using System.Buffers;
using System.Numerics;
using System.Text;
using Holdfast.Frameworks;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>Decides which start of a key may be shown. Keys are credentials, so in doubt a key has no prefix. Nothing here allocates.</summary>
/// <remarks>
/// A prefix ends with a colon, and has only <see cref="KnownWords"/> after its first part. The first part may be another name, such as
/// <c>enwiki</c>. A key can also begin with a user's name or id, so such a prefix is shown only once many random ids have followed it.
/// <see cref="KeyNames.PrefixOf"/> is no substitute, because its result can have an id and is only ever hashed.
/// </remarks>
/// <param name="named"><c>sessions.key_prefixes</c>. The operator has written them, so they are shown as they are.</param>
internal sealed class PrefixRule(IEnumerable<string> named)
{
    public const int MaxBytes = 64;

    /// <summary>The witnesses of a prefix that needs none.</summary>
    public const ulong Proven = ulong.MaxValue;

    /// <summary>More sessions than one user has at a time.</summary>
    private const int MinIds = 16;

    /// <summary>Many ids share their first few letters by chance.</summary>
    private const int MinNameBytes = 4;

    /// <summary>Room for <c>simplewiktionary</c>, but not for the id of any framework.</summary>
    private const int MaxWordBytes = 20;

    /// <summary><c>MyShop</c> is a name. Random letters have more capitals.</summary>
    private const int MaxCapitals = 2;

    /// <summary>The default prefixes that have no separator before the id, the longest first.</summary>
    private static readonly string[] s_ofFrameworks =
    [
        .. from framework in FrameworkTable.All
        from prefix in framework.Keys.Select(form => form.Prefix).Concat(framework.OtherPrefixes)
        where prefix is [.., >= 'a' and <= 'z']
        orderby prefix.Length descending
        select prefix,
    ];

    private static readonly SearchValues<byte> s_ofNames = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-"u8
    );

    private static readonly SearchValues<byte> s_ofHexIds = SearchValues.Create("abcdefABCDEF_-"u8);

    private readonly byte[][] _fixed =
    [
        .. named
            .Where(prefix => prefix.Length > 0)
            .OrderByDescending(prefix => prefix.Length)
            .Concat(s_ofFrameworks)
            .Select(Encoding.UTF8.GetBytes),
    ];

    /// <param name="witnesses">Those of all keys with the prefix, joined by a bitwise or.</param>
    public static bool MayShow(ulong witnesses) => BitOperations.PopCount(witnesses) >= MinIds;

    /// <summary>Returns a prefix with a star for its first part, such as <c>*:MWSession:</c>, or null if it has only one part.</summary>
    /// <remarks>Only the first part can be a user's name, so a kind needs no witnesses.</remarks>
    public static string? KindOf(string prefix) =>
        prefix.IndexOf(':', StringComparison.Ordinal) is > 0 and var end && end < prefix.Length - 1 ? $"*{prefix[end..]}" : null;

    /// <summary>Only a prefix from the settings can have control characters.</summary>
    public static string TextOf(ReadOnlySpan<byte> prefix) =>
        string.Concat(Encoding.UTF8.GetString(prefix).Select(one => char.IsControl(one) ? '?' : one));

    /// <summary>Returns the prefix of a name, or nothing. Show it only if <see cref="MayShow"/> agrees.</summary>
    /// <param name="witnesses">One bit that depends on the key's random id, so that n bits prove n different ids. 0 without such an id.</param>
    /// <param name="room">Has <see cref="MaxBytes"/>. It receives the kind of a key whose first part is never shown.</param>
    public ReadOnlySpan<byte> PrefixOf(ReadOnlySpan<byte> name, Span<byte> room, out ulong witnesses)
    {
        witnesses = Proven;
        foreach (var prefix in _fixed)
        {
            if (name.StartsWith(prefix))
            {
                return name[..Math.Min(prefix.Length, MaxBytes)];
            }
        }

        var start = name[..Math.Min(name.Length, MaxBytes)];
        var first = start[..Math.Max(0, start.IndexOf((byte)':'))];
        if (first.IsEmpty)
        {
            return [];
        }

        var length = first.Length + 1;
        while (start[length..].IndexOf((byte)':') is > 0 and var next && KnownWords.MakeUp(start.Slice(length, next)))
        {
            length += next + 1;
        }

        if (KnownWords.MakeUp(first))
        {
            return name[..length];
        }

        if (!LooksLikeName(first))
        {
            return length == first.Length + 1 ? [] : WriteKind(name[first.Length..length], room);
        }

        var hasId = KeyNames.HasRandomId(name) || FrameworkLookup.FindByDefaultKey(name) is not null;
        witnesses = hasId ? 1UL << (int)(KeyNames.HashOfId(name, seed: 0) % 64) : 0;
        return name[..length];
    }

    private static Span<byte> WriteKind(ReadOnlySpan<byte> afterFirstPart, Span<byte> room)
    {
        room[0] = (byte)'*';
        afterFirstPart.CopyTo(room[1..]);
        return room[..(1 + afterFirstPart.Length)];
    }

    private static bool LooksLikeName(ReadOnlySpan<byte> part)
    {
        if (part.Length < MinNameBytes || part.ContainsAnyExcept(s_ofNames) || !part.ContainsAnyExcept(s_ofHexIds))
        {
            return false;
        }

        var (capitals, wordBytes) = (0, 0);
        foreach (var one in part)
        {
            capitals += char.IsAsciiLetterUpper((char)one) ? 1 : 0;
            wordBytes = char.IsAsciiLetter((char)one) ? wordBytes + 1 : 0;
            if (wordBytes > MaxWordBytes)
            {
                return false;
            }
        }

        return capitals <= MaxCapitals || !part.ContainsAnyInRange((byte)'a', (byte)'z');
    }
}
