namespace Holdfast.Frameworks.Serializers;

/// <summary>Whether a session is one that a search asks for. Of several answers, the highest holds.</summary>
internal enum Fit
{
    No,
    Unknown,
    Yes,
}

/// <summary>The question of <c>sessions end --attribute NAME=VALUE</c>. This class does no I/O.</summary>
/// <param name="Name">A path with dots, from the top of the session.</param>
internal sealed record AttributeQuery(string Name, string Value)
{
    /// <summary>This name also means the attribute in which the framework itself keeps the user.</summary>
    public const string User = "user";

    /// <summary>References can form circles, so that a path fits in very many ways.</summary>
    private const int MaxSteps = 1_000_000;

    /// <summary>Returns null unless the text has a name and a value.</summary>
    public static AttributeQuery? Parse(string text) =>
        text.Split('=', 2) is [[_, ..] name, [_, ..] value] ? new(name, value) : null;

    public Fit Judge(Item session, SessionFormat format)
    {
        Walk walk = new();
        var logins = (Name == User ? format.Logins : []).SelectMany(FindAll).ToList();
        var byLogin = logins.Select(Judge).DefaultIfEmpty().Max();
        var byName = FindAll(new(Name)).Select(Judge).DefaultIfEmpty().Max();

        // If somebody else is logged in, the attribute may be an admin's filter, or the user as whom an admin acts.
        var hasLogin = logins.Exists(login => login is { Attribute.IsOfOtherUsers: false, Ids.Count: > 0 });
        var fit = new[] { byLogin, byName == Fit.Yes && hasLogin ? Fit.Unknown : byName }.Max();
        return fit == Fit.No && walk.Steps > MaxSteps ? Fit.Unknown : fit;

        IEnumerable<Finding> FindAll(IdAttribute attribute) =>
            from path in format.Sections.Select(section => $"{section}.{attribute.Name}").Append(attribute.Name)
            from found in walk.Find(session, path)
            select new Finding(attribute, found, FindIds(found, attribute, walk));
    }

    public override string ToString() => "(attribute)";

    private static List<Item> FindIds(Item found, IdAttribute attribute, Walk walk)
    {
        IEnumerable<Item> candidates =
            found.Kind == ItemKind.Text
                ? [found]
                : attribute.IdPaths.DefaultIfEmpty("id").SelectMany(path => walk.Find(found, path));
        return [.. candidates.Where(item => item.Kind == ItemKind.Text)];
    }

    private Fit Judge(Finding finding)
    {
        var (attribute, found, ids) = finding;
        return ids.Exists(id => id.Text == Value) ? (attribute.IsOfOtherUsers ? Fit.Unknown : Fit.Yes)
            : ids.Count > 0 || attribute.IsOfOtherUsers || found.Kind == ItemKind.Null ? Fit.No
            : Fit.Unknown;
    }

    /// <summary>An attribute of the session, and the ids in it.</summary>
    private sealed record Finding(IdAttribute Attribute, Item Found, List<Item> Ids);

    private sealed class Walk
    {
        public int Steps { get; private set; }

        /// <summary>Returns the items at the end of a path, and an opaque one for each part that may hide it.</summary>
        public List<Item> Find(Item start, string path)
        {
            List<Item> found = [];
            Stack<(Item Owner, string Path)> open = new([(start, path)]);
            while (Steps <= MaxSteps && open.TryPop(out var next))
            {
                var hasMember = false;
                foreach (var (name, member) in next.Owner.Members)
                {
                    Steps++;
                    var rest = RestAfter(name, next.Path);
                    hasMember |= rest is not null;
                    if (rest is "")
                    {
                        found.Add(member);
                    }
                    else if (rest is not null)
                    {
                        open.Push((member, rest));
                    }
                }

                found.AddRange(!hasMember && next.Owner.Kind == ItemKind.Opaque ? [Item.Opaque()] : []);
            }

            return found;
        }

        /// <summary>Returns null unless a path begins with a name. The name itself may have dots.</summary>
        private static string? RestAfter(string name, string path)
        {
            var star = path.IndexOf('*', StringComparison.Ordinal);
            var length =
                star >= 0 && name.AsSpan().StartsWith(path.AsSpan(0, star)) ? star + 1
                : path.StartsWith(name, StringComparison.Ordinal) ? name.Length
                : -1;
            return length == path.Length ? ""
                : length > 0 && path[length] == '.' ? path[(length + 1)..]
                : null;
        }
    }
}
