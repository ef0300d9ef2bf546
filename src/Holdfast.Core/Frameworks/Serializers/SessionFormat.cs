using System.Text;

namespace Holdfast.Frameworks.Serializers;

/// <summary>An attribute that has a user's id, or an object with it.</summary>
/// <param name="Name">A path with dots. A star at the end of a part stands for any rest of a name.</param>
/// <param name="IdPaths">Where the id is, if the attribute is an object or a list. Without any, see <see cref="PathsOfId"/>.</param>
public sealed record IdAttribute(string Name, params string[] IdPaths)
{
    /// <summary>The usual names are those of most applications, of MongoDB, and of OpenID Connect.</summary>
    public string[] PathsOfId { get; } = IdPaths is [] ? ["id", "_id", "sub"] : IdPaths;

    /// <summary>True for the login of another table, such as that of admins. The same id may be another person there.</summary>
    public bool IsOfOtherUsers => GuardIn is not null;

    /// <summary>For such a login: finds the name of its guard, scope or firewall in the name of the attribute. It returns null for none.</summary>
    public Func<string, string?>? GuardIn { get; init; }

    /// <summary>True if the star in <see cref="Name"/> stands only for hexadecimal digits.</summary>
    public bool EndsInHash { get; init; }

    /// <summary>True if it has the real user while somebody acts as another one. Most sessions then have no id in it.</summary>
    public bool IsOfRealUser { get; init; }
}

/// <summary>How a framework stores the attributes of a session.</summary>
/// <param name="serializers">Those that its settings can choose, the default first.</param>
public sealed class SessionFormat(params Serializer[] serializers)
{
    public IReadOnlyList<Serializer> Serializers => serializers;

    /// <summary>The field of a hash that has the whole session; null if it has none.</summary>
    public string? Field { get; init; }

    /// <summary>In a hash with a serialized field for each attribute: what stands before the attribute's name. Null otherwise.</summary>
    public string? FieldPrefix { get; init; }

    /// <summary>Whether the fields of a hash are its attributes, as plain text.</summary>
    public bool HasPlainFields { get; init; }

    /// <summary>The members of the stored value that have attributes too.</summary>
    public string[] Sections { get; init; } = [];

    /// <summary>Where the framework, or its usual library for logins, keeps the user. Empty if each application chooses.</summary>
    public IdAttribute[] Logins { get; init; } = [];

    /// <summary>The name of the guard, scope or firewall of the usual login. Empty if the framework has no such names.</summary>
    public string UsualGuard { get; init; } = "";

    /// <summary>Whether the name of an attribute can be missing from the stored bytes.</summary>
    public bool MayBeCompressed { get; } = Array.Exists(serializers, serializer => serializer.Inflates);

    /// <summary>Returns an opaque item if no serializer can read the session within the key's <see cref="ReadBudget"/>.</summary>
    public Item Read(ReadOnlyMemory<byte> value) =>
        ReadPart(value, new(value.Length)) is { Kind: not (ItemKind.Text or ItemKind.Null) } item ? item : Item.Opaque();

    /// <inheritdoc cref="Read(ReadOnlyMemory{byte})"/>
    public Item Read(IEnumerable<(ReadOnlyMemory<byte> Field, ReadOnlyMemory<byte> Value)> hash)
    {
        if (Field is not null)
        {
            var wanted = Encoding.UTF8.GetBytes(Field);
            return Read(hash.FirstOrDefault(pair => pair.Field.Span.SequenceEqual(wanted)).Value);
        }

        ReadBudget budget = new(storedBytes: 0);
        var prefix = Encoding.UTF8.GetBytes(FieldPrefix ?? "");
        var session = HasPlainFields || FieldPrefix is not null ? Item.Collection() : Item.Opaque();
        List<(int Index, ReadOnlyMemory<byte> Value)> values = [];
        foreach (var (field, value) in hash.Where(pair => pair.Field.Span.StartsWith(prefix)))
        {
            budget.AddStoredBytes((long)field.Length + value.Length);
            if (!budget.TrySpend((2 * ReadBudget.PerItem) + ((long)field.Length * ReadBudget.PerTakenByte)))
            {
                return Item.Opaque();
            }

            values.Add((values.Count, value));
            session.Members.Add((Encoding.UTF8.GetString(field.Span[prefix.Length..]), Item.Opaque()));
        }

        // The small values come first, so that a huge cart cannot spend the budget before the user's id is read.
        foreach (var (index, value) in values.OrderBy(one => one.Value.Length).TakeWhile(_ => !budget.IsSpent))
        {
            var member =
                FieldPrefix is null ? ReadPlainField(value, budget)
                : value.IsEmpty ? Item.Null()
                : ReadPart(value, budget);
            session.Members[index] = (session.Members[index].Name, member);
        }

        // Such a hash can also hold a whole session in one field, in a format that is unknown here.
        session.Kind =
            FieldPrefix is null && session.Members.Exists(one => one.Value.Kind == ItemKind.Opaque)
                ? ItemKind.Opaque
                : session.Kind;
        return session;
    }

    private static Item ReadPlainField(ReadOnlyMemory<byte> value, ReadBudget budget) =>
        value.Span is [(byte)'{', ..]
        || value.Span.ContainsAnyInRange((byte)0, (byte)8)
        || !budget.TrySpend((long)value.Length * ReadBudget.PerTakenByte)
            ? Item.Opaque()
            : Item.Of(value.Span);

    private Item ReadPart(ReadOnlyMemory<byte> value, ReadBudget budget)
    {
        foreach (var serializer in serializers)
        {
            if (serializer.TryRead(value, budget) is { } item)
            {
                return item;
            }
        }

        return Item.Opaque();
    }
}
