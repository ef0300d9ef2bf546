using System.Buffers;
using System.Text;

namespace Holdfast.Frameworks;

/// <summary>What a framework's session ids look like in a key. Requests ask, so nothing here allocates.</summary>
internal sealed class IdForm(string alphabet, int minLength, int maxLength)
{
    public const string Digits = "0123456789";
    public const string Hex = Digits + "abcdef";
    public const string Small = "abcdefghijklmnopqrstuvwxyz";
    public const string Capitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    public const string Base64Url = Digits + Small + Capitals + "_-";

    private readonly SearchValues<byte> _alphabet = SearchValues.Create(Encoding.ASCII.GetBytes(alphabet));

    public IdForm(string alphabet, int length)
        : this(alphabet, length, length) { }

    public int MinLength => minLength;

    public int MaxLength => maxLength;

    /// <summary>What else must hold for an id.</summary>
    public Func<ReadOnlySpan<byte>, bool> Test { private get; init; } = static _ => true;

    public bool Fits(ReadOnlySpan<byte> id) =>
        id.Length >= minLength && id.Length <= maxLength && !id.ContainsAnyExcept(_alphabet) && Test(id);
}
