namespace Holdfast.Frameworks.Serializers;

/// <summary>A user who is logged in to a session.</summary>
/// <param name="Guard">Empty for the framework's usual login. Otherwise the name of the guard, scope or firewall, such as <c>admin</c>.</param>
public sealed record Login(string Guard, string Id)
{
    public override string ToString() => "(login)";
}

/// <summary>Finds the users in the places where a framework keeps them.</summary>
internal static class LoginAttributes
{
    /// <summary>Returns the first id in each attribute, in the order of the attributes. A guest has none.</summary>
    public static List<Login> Find(Item session, string[] sections, IdAttribute[] attributes)
    {
        ItemWalk walk = new(paths: attributes.Length * (sections.Length + 1));
        List<Login> logins = [];
        List<Item> containers = [.. sections.Select(session.MemberOrNull).OfType<Item>(), session];
        List<Item> usual = [];
        foreach (var attribute in attributes)
        {
            if (attribute.GuardIn is { } guardIn)
            {
                foreach (var (name, value) in MembersOf(containers))
                {
                    if (!usual.Contains(value) && guardIn(name) is [_, ..] guard && FindId(walk, [value], attribute) is { } other)
                    {
                        logins.Add(new(guard, other));
                    }
                }

                continue;
            }

            List<Item> found = [];
            containers.ForEach(container => walk.Find(container, attribute.Name, found.Add, attribute.EndsInHash));
            usual.AddRange(found);
            if (FindId(walk, found, attribute) is { } id && !logins.Contains(new("", id)))
            {
                logins.Add(new("", id));
            }
        }

        return logins;
    }

    private static List<(string Name, Item Value)> MembersOf(List<Item> containers)
    {
        List<(string Name, Item Value)> members = [];
        containers.ForEach(container => members.AddRange(container.Members));
        return members;
    }

    private static string? FindId(ItemWalk walk, List<Item> values, IdAttribute attribute)
    {
        List<Item> ids = [];
        foreach (var value in values)
        {
            ids.Add(value);
            foreach (var path in value.Kind == ItemKind.Text ? [] : attribute.PathsOfId)
            {
                walk.Find(value, path, ids.Add);
            }
        }

        // MediaWiki and Moodle give each guest the id 0. A number in an ISession is also read as text, which then has a NUL.
        return ids.Find(id =>
            id is { Kind: ItemKind.Text, Text: not (null or "" or "0") } && !id.Text.Contains('\0', StringComparison.Ordinal)
        )?.Text;
    }
}
