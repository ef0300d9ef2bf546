using System.Buffers.Text;
using System.Text;

namespace Holdfast.Frameworks;

/// <summary>The applications of Holdfast.AspNetCore in one database that accept each other's logins.</summary>
public sealed class LoginSite(int database)
{
    private readonly List<Entry> _entries = [];

    public int Database => database;

    /// <summary>What the names of its indexes are derived from: an application's name and its scheme.</summary>
    public IEnumerable<string> StoredNames => _entries.SelectMany(entry => entry.Names).Distinct();

    /// <summary>The name of its first application, as an operator can type it.</summary>
    public string Label => LabelOf(_entries[0]);

    /// <summary>Groups the values of the list of sites. It skips those that another program has written.</summary>
    public static List<LoginSite> Parse(int database, IEnumerable<string> values)
    {
        List<LoginSite> sites = [];
        foreach (var entry in values.Select(ParseEntry).OfType<Entry>().OrderBy(LabelOf, StringComparer.Ordinal))
        {
            // An application that has lost its keys has a second entry, but the same indexes.
            var related = sites.FindAll(site =>
                site._entries.Exists(other => other.Group == entry.Group || other.Names[0] == entry.Names[0])
            );
            LoginSite joined = new(database);
            joined._entries.AddRange([.. related.SelectMany(site => site._entries), entry]);
            sites = [.. sites.Except(related), joined];
        }

        return sites;
    }

    /// <param name="name">That of any of its applications, alone or as <c>NAME:SCHEME</c>.</param>
    public bool HasName(string name) => _entries.Exists(entry => LabelOf(entry) == name || entry.Names[0].Split('\0')[0] == name);

    private static string LabelOf(Entry entry) =>
        string.Concat(entry.Names[0].Replace('\0', ':').Select(letter => char.IsControl(letter) ? '?' : letter));

    private static Entry? ParseEntry(string value) =>
        value.Split(' ') is [_, var group, var text, _, ..]
        && text.Split(',') is var names
        && Array.TrueForAll(names, name => Base64Url.IsValid(name))
            ? new(group, Array.ConvertAll(names, name => Encoding.UTF8.GetString(Base64Url.DecodeFromChars(name))))
            : null;

    /// <param name="Names">The first is for new logins. A further one is that of 0.6, which unrelated sites can have too.</param>
    private sealed record Entry(string Group, string[] Names);
}
