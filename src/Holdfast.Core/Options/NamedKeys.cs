using System.Globalization;
using System.Text;
using Holdfast.Storage;

namespace Holdfast.Options;

/// <summary>Tells whether <c>sessions.key_prefixes</c> and <c>sessions.key_databases</c> have a key. Nothing here allocates for a key.</summary>
public sealed class NamedKeys(SessionKeyOptions options)
{
    private readonly byte[][] _prefixes = [.. options.Prefixes.Select(Encoding.UTF8.GetBytes)];
    private readonly HashSet<int> _databases =
    [
        .. options.Databases.Select(text => int.Parse(text, CultureInfo.InvariantCulture)),
    ];

    /// <summary>Whether <c>sessions.key_prefixes</c> or <c>sessions.key_databases</c> is set.</summary>
    public bool HasLists => _prefixes.Length + _databases.Count > 0;

    public bool IsListed(in SessionKey key)
    {
        var hasPrefix = _prefixes.Length == 0;
        foreach (var prefix in _prefixes)
        {
            hasPrefix |= Databases.NameOf(key).Span.StartsWith(prefix);
        }

        return HasLists
            && hasPrefix
            && (_databases.Count == 0 || _databases.Contains(Databases.DatabaseOf(key.Utf8.Span)!.Value));
    }
}
