using System.Buffers;
using System.Text;

namespace Holdfast.Frameworks;

/// <summary>What a framework's session ids look like in a key. Requests ask, so nothing here allocates.</summary>
public sealed class IdForm(string alphabet, int minLength, int maxLength)
{
    public const string Digits = "0123456789";
    public const string Hex = Digits + "abcdef";
    public const string Small = "abcdefghijklmnopqrstuvwxyz";
    public const string Capitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    public const string Base64Url = Digits + Small + Capitals + "_-";

    private static readonly SearchValues<byte> s_ofWords = SearchValues.Create(Encoding.ASCII.GetBytes(Small + "_-"));

    private readonly SearchValues<byte> _alphabet = SearchValues.Create(Encoding.ASCII.GetBytes(alphabet));

    public IdForm(string alphabet, int length)
        : this(alphabet, length, length) { }

    public static SearchValues<byte> HexDigits { get; } = SearchValues.Create(Encoding.ASCII.GetBytes(Hex));

    public static SearchValues<char> HexLetters { get; } = SearchValues.Create(Hex);

    public static IdForm Guid { get; } = new(Hex + "-", 36) { Test = static id => System.Guid.TryParse(id, out _) };

    public static IdForm Sha256 { get; } = new(Hex, 64);

    public static IdForm Base32 { get; } = new(Capitals + "234567", 52);

    /// <summary>Its login limiter has the same prefix before a SHA-1, which has no capitals.</summary>
    public static IdForm OfLaravel { get; } = new(Digits + Small + Capitals, 40) { Test = HasCapital };

    public int MinLength => minLength;

    public int MaxLength => maxLength;

    /// <summary>What else must hold for an id.</summary>
    public Func<ReadOnlySpan<byte>, bool> Test { private get; init; } = static _ => true;

    public static bool HasCapital(ReadOnlySpan<byte> id) => id.ContainsAnyInRange((byte)'A', (byte)'Z');

    /// <summary>Where the id begins in a key with a prefix of the site's choice. In doubt it is earlier, so the prefix has no part of the id.</summary>
    public int StartIn(ReadOnlySpan<byte> name)
    {
        var usualLength = minLength == maxLength ? minLength : 32;

        // The id of Express can have each character of a prefix such as "shop_". But it hardly begins with such a word.
        var start = name.LastIndexOfAnyExcept(_alphabet) + 1;
        var word = name[start..Math.Max(start, name.Length - usualLength)];
        return word is [_, .., (byte)'_' or (byte)'-'] && !word.ContainsAnyExcept(s_ofWords) ? start + word.Length : start;
    }

    public bool Fits(ReadOnlySpan<byte> id) =>
        id.Length >= minLength && id.Length <= maxLength && !id.ContainsAnyExcept(_alphabet) && Test(id);

    /// <summary>Whether a name ends in an id of the least length.</summary>
    public bool Ends(ReadOnlySpan<byte> name) => name.Length >= minLength && Fits(name[^minLength..]);
}
