namespace Holdfast.Frameworks.Serializers;

/// <summary>Whether a session is one that a search asks for. Of several answers, the highest holds.</summary>
public enum Fit
{
    No,
    Unknown,
    Yes,
}

/// <summary>The question of <c>sessions end --attribute NAME=VALUE</c>. This class does no I/O.</summary>
/// <param name="Name">A path with dots, from the top of the session.</param>
public sealed record AttributeQuery(string Name, string Value)
{
    /// <summary>This name also means the attribute in which the framework itself keeps the user.</summary>
    public const string User = "user";

    /// <summary>Returns null unless the text has a name and a value.</summary>
    public static AttributeQuery? Parse(string text) =>
        text.Split('=', 2) is [[_, ..] name, [_, ..] value] ? new(name, value) : null;

    public Fit Judge(Item session, SessionFormat format)
    {
        var logins = Name == User ? format.Logins : [];
        ItemWalk walk = new(paths: (logins.Length + 1) * (format.Sections.Length + 1));
        var (byLogin, hasLogin) = (Fit.No, false);
        foreach (var login in logins)
        {
            var search = Search(login);
            byLogin = Highest(byLogin, search.Fit);
            hasLogin |= search.HasId && !login.IsOfOtherUsers;
        }

        // If somebody else is logged in, the attribute may be an admin's filter, or the user as whom an admin acts.
        var byName = Search(new(Name)).Fit;
        var fit = Highest(byLogin, byName == Fit.Yes && hasLogin ? Fit.Unknown : byName);
        return fit == Fit.No && walk.HasGivenUp ? Fit.Unknown : fit;

        IdSearch Search(IdAttribute attribute)
        {
            IdSearch search = new(attribute, Value, walk);
            foreach (var section in format.Sections)
            {
                walk.Find(session, $"{section}.{attribute.Name}", search.Judge, attribute.EndsInHash);
            }

            walk.Find(session, attribute.Name, search.Judge, attribute.EndsInHash);
            return search;
        }
    }

    public override string ToString() => "(attribute)";

    private static Fit Highest(Fit one, Fit other) => one > other ? one : other;

    /// <summary>Compares the ids in each occurrence of an attribute with the wanted one. It keeps only the best answer.</summary>
    private sealed class IdSearch(IdAttribute attribute, string wanted, ItemWalk walk)
    {
        private readonly string[] _idPaths = attribute.PathsOfId;
        private Action<Item>? _compare;
        private int _ids;

        public Fit Fit { get; private set; }

        public bool HasId => _ids > 0;

        public void Judge(Item found)
        {
            if (found.Kind == ItemKind.Text)
            {
                Compare(found);
                return;
            }

            var idsBefore = _ids;
            foreach (var path in _idPaths)
            {
                walk.Find(found, path, _compare ??= Compare);
            }

            if (_ids == idsBefore && attribute is { IsOfOtherUsers: false, IsOfRealUser: false } && found.Kind != ItemKind.Null)
            {
                Fit = Highest(Fit, Fit.Unknown);
            }
        }

        private void Compare(Item id)
        {
            if (id.Kind != ItemKind.Text)
            {
                return;
            }

            _ids++;
            if (id.Text == wanted)
            {
                Fit = Highest(Fit, attribute.IsOfOtherUsers ? Fit.Unknown : Fit.Yes);
            }
        }
    }
}
