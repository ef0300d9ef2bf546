using Holdfast.Frameworks;

namespace Holdfast.Options;

/// <summary>The keys that the operator names as sessions, besides those that Holdfast recognizes.</summary>
public sealed class SessionKeyOptions
{
    public IReadOnlyList<NamedFramework> Frameworks = [];

    /// <summary>Further keys, only for the alarm and the search. If only this list or only the next one is empty, it allows all.</summary>
    public IReadOnlyList<string> Prefixes = [];

    /// <summary>Each is the number of a database.</summary>
    public IReadOnlyList<string> Databases = [];

    /// <summary>All prefixes that the operator has written.</summary>
    public IEnumerable<string> OwnPrefixes =>
        Prefixes.Concat(Frameworks.Where(one => one.Prefix is not null).SelectMany(one => one.Prefixes));

    /// <summary>The prefixes that the operator has written for one database, as they stand in the settings.</summary>
    public IEnumerable<string> PrefixesIn(int database) =>
        Prefixes.Concat(
            Frameworks.Where(one => database == (one.Database ?? database)).Select(one => one.Prefix).OfType<string>()
        );
}
