namespace Holdfast.Frameworks.Serializers;

/// <summary>Finds the user in the place where a framework keeps it.</summary>
internal static class LoginAttributes
{
    /// <summary>Returns null for a guest. The login of another guard or scope does not count.</summary>
    public static string? FindUser(Item session, SessionFormat format)
    {
        ItemWalk walk = new(paths: format.Logins.Length * (format.Sections.Length + 1));
        List<Item> found = [];
        foreach (var login in format.Logins.Where(login => !login.IsOfOtherUsers))
        {
            foreach (var path in format.Sections.Select(section => $"{section}.{login.Name}").Append(login.Name))
            {
                walk.Find(session, path, attribute => AddIds(attribute, login));
            }
        }

        // MediaWiki and Moodle give each guest the id 0.
        return found.Find(id => id is { Kind: ItemKind.Text, Text: not ("" or "0") })?.Text;

        void AddIds(Item attribute, IdAttribute login)
        {
            found.Add(attribute);
            foreach (var path in login.IdPaths is [] ? ["id"] : login.IdPaths)
            {
                walk.Find(attribute, path, found.Add);
            }
        }
    }
}
