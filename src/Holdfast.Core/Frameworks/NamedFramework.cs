using System.Globalization;
using System.Text;
using Holdfast.Storage;

namespace Holdfast.Frameworks;

/// <summary>One item of <c>sessions.frameworks</c>: the operator's word that these keys are the sessions of a framework.</summary>
/// <param name="prefix">Null for the framework's default keys.</param>
/// <param name="database">Null for all.</param>
public sealed class NamedFramework(Framework framework, string? prefix = null, int? database = null)
{
    private readonly KeyForm[] _forms = prefix is null
        ? framework.Keys
        : [.. framework.PrefixesFor(prefix).Select(KeyForm.Exactly)];

    private readonly byte[]? _start = prefix is null ? null : Encoding.UTF8.GetBytes(prefix);

    /// <summary>
    /// An own prefix can also stand before the default one, as that of a Redis client does. A site's name can follow only a prefix
    /// that ends with a separator, or "shop" would also take the keys of the site "shop_staff".
    /// </summary>
    private readonly KeyForm[] _formsAfterPrefix =
        prefix is [.., var last] && char.IsLetterOrDigit(last)
            ? [.. framework.Keys.Select(form => KeyForm.Exactly(form.Prefix))]
            : framework.Keys;

    public Framework Framework => framework;

    public string? Prefix => prefix;

    public int? Database => database;

    /// <summary>What the keys have before the id. A site with a name of its own in its default keys has another prefix.</summary>
    public IEnumerable<string> Prefixes => _forms.Select(form => form.Prefix);

    /// <summary>Reads names, each followed by its <c>prefix=</c> and <c>database=</c>. Returns the first wrong word, or null.</summary>
    public static string? Parse(IEnumerable<string> words, out List<NamedFramework> named)
    {
        named = [];
        foreach (var word in words)
        {
            switch (word.Split('=', 2), named.LastOrDefault())
            {
                case ([var name], _) when FindRow(name) is { } row:
                    named.Add(new(row));
                    break;
                case (["prefix", ([] or [.., not '*']) and var text], { Prefix: null } last):
                    named[^1] = new(last.Framework, text, last.Database);
                    break;
                case (["database", var text], { Database: null } last)
                    when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number):
                    named[^1] = new(last.Framework, last.Prefix, number);
                    break;
                default:
                    return word;
            }
        }

        return null;
    }

    /// <summary>Returns the framework of the first item that has a key, or null.</summary>
    public static Framework? Find(NamedFramework[] named, in SessionKey key)
    {
        foreach (var one in named)
        {
            if (one.Has(key))
            {
                return one.Framework;
            }
        }

        return null;
    }

    /// <summary>Whether a key has the prefix, the id and the database of this item.</summary>
    public bool Has(in SessionKey key)
    {
        var name = Databases.NameOf(key).Span;
        var hasForm =
            framework.HasKeyOf(_forms, name)
            || (_start is not null && name.StartsWith(_start) && framework.HasKeyOf(_formsAfterPrefix, name[_start.Length..]));
        return hasForm && IsIn(key);
    }

    /// <summary>Whether a key is a session of this item, or could be one with an id that the application makes itself.</summary>
    public bool MayHave(SessionKey key) =>
        (Has(key) && prefix is not null)
        || (
            !framework.SharesPrefix
            && IsIn(key)
            && Array.Exists(_forms, form => form.Prefix is not "" && form.MatchesWithAnyId(Databases.NameOf(key).Span))
        );

    /// <summary>A sentence for the start.</summary>
    public string DescribeLogouts() =>
        $"{framework.Title}{(database is null ? "" : $" in database {database}")}{(prefix is null ? "" : $" with the prefix '{prefix}'")}: "
        + (framework.DeletedBy is { } call ? $"logouts by {call} are final" : "logouts are final")
        + (framework.NeedsForFinalLogouts is { } need ? $" only {need}" : "");

    public override string ToString() =>
        framework.Name + (prefix is null ? "" : $",prefix={prefix}") + (database is null ? "" : $",database={database}");

    private static Framework? FindRow(string name) =>
        FrameworkTable.All.FirstOrDefault(row => row.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private bool IsIn(in SessionKey key) => database is null || database == Databases.DatabaseOf(key.Utf8.Span);
}
