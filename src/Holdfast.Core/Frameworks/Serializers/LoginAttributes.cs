namespace Holdfast.Frameworks.Serializers;

/// <summary>Finds the user in the place where a framework keeps it.</summary>
internal static class LoginAttributes
{
    /// <summary>Returns null for a guest. The login of another guard or scope does not count.</summary>
    public static string? FindUser(Item session, string[] sections, IdAttribute[] logins)
    {
        ItemWalk walk = new(paths: logins.Length * (sections.Length + 1));
        List<Item> found = [];
        foreach (var login in logins.Where(login => !login.IsOfOtherUsers))
        {
            foreach (var path in sections.Select(section => $"{section}.{login.Name}").Append(login.Name))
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
