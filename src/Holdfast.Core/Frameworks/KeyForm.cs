using System.Text;

namespace Holdfast.Frameworks;

/// <summary>How a framework's keys begin, up to the id.</summary>
public sealed class KeyForm
{
    /// <summary>A shorter id could be guessed, so such a key is something else.</summary>
    private const int MinOwnIdBytes = 16;

    private readonly byte[] _constant;
    private readonly bool _hasSiteName;

    private KeyForm(string? siteName, string constant) =>
        (Prefix, _constant, _hasSiteName) = (siteName + constant, Encoding.UTF8.GetBytes(constant), siteName is not null);

    /// <summary>With the site's name as a new project has it.</summary>
    public string Prefix { get; }

    /// <summary>For people: the prefix, with a star in place of the site's name.</summary>
    public string Pattern => _hasSiteName ? $"*{Constant}" : Prefix;

    /// <summary>The end of the prefix that all sites share.</summary>
    public string Constant => Encoding.UTF8.GetString(_constant);

    public static KeyForm Exactly(string prefix) => new(siteName: null, prefix);

    /// <summary>For a prefix that begins with a name of the site's choice. Its ids must all have one length.</summary>
    public static KeyForm AfterName(string usualName, string constant) => new(usualName, constant);

    public bool MatchesWithAnyId(ReadOnlySpan<byte> name) =>
        name.IndexOf(_constant) is var at
        && (_hasSiteName ? at >= 0 : at == 0)
        && name[(at + _constant.Length)..] is { Length: >= MinOwnIdBytes } id
        && !id.Contains((byte)':');

    /// <summary>The length of the prefix in a name that matches.</summary>
    public int LengthIn(ReadOnlySpan<byte> name, IdForm id) => _hasSiteName ? name.Length - id.MinLength : _constant.Length;

    public bool Matches(ReadOnlySpan<byte> name, IdForm id) =>
        _hasSiteName
            ? name.Length >= id.MinLength && name[..^id.MinLength].EndsWith(_constant) && id.Fits(name[^id.MinLength..])
            : name.StartsWith(_constant) && id.Fits(name[_constant.Length..]);
}
