using System.Text;

namespace Holdfast.Frameworks.Serializers;

/// <summary>An attribute that has a user's id, or an object with it.</summary>
/// <param name="Name">A path with dots. A star at the end of a part stands for any rest of a name.</param>
/// <param name="IdPaths">Where the id is, if the attribute is an object or a list. Without any, it is the member <c>id</c>.</param>
internal sealed record IdAttribute(string Name, params string[] IdPaths)
{
    /// <summary>True for the login of another table, such as that of admins. The same id may be another person there.</summary>
    public bool IsOfOtherUsers { get; init; }
}

/// <summary>How a framework stores the attributes of a session.</summary>
/// <param name="serializers">Those that its settings can choose, the default first.</param>
internal sealed class SessionFormat(params Serializer[] serializers)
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

    /// <summary>Returns an opaque item if no serializer can read the session.</summary>
    public Item Read(ReadOnlyMemory<byte> value) =>
        ReadPart(value) is { Kind: not (ItemKind.Text or ItemKind.Null) } item ? item : Item.Opaque();

    /// <inheritdoc cref="Read(ReadOnlyMemory{byte})"/>
    public Item Read(IEnumerable<(ReadOnlyMemory<byte> Field, ReadOnlyMemory<byte> Value)> hash)
    {
        var fields = hash.Select(pair => (Name: Encoding.UTF8.GetString(pair.Field.Span), pair.Value)).ToList();
        if (Field is not null)
        {
            return Read(fields.Find(one => one.Name == Field).Value);
        }

        var session = HasPlainFields || FieldPrefix is not null ? Item.Collection() : Item.Opaque();
        foreach (var (name, value) in fields.Where(one => one.Name.StartsWith(FieldPrefix ?? "", StringComparison.Ordinal)))
        {
            session.Members.Add(
                FieldPrefix is null
                    ? (name, ReadPlainField(value))
                    : (name[FieldPrefix.Length..], value.IsEmpty ? Item.Null() : ReadPart(value))
            );
        }

        // Such a hash can also hold a whole session in one field, in a format that is unknown here.
        session.Kind =
            FieldPrefix is null && session.Members.Exists(one => one.Value.Kind == ItemKind.Opaque)
                ? ItemKind.Opaque
                : session.Kind;
        return session;
    }

    private static Item ReadPlainField(ReadOnlyMemory<byte> value) =>
        value.Span is [(byte)'{', ..] || value.Span.ContainsAnyInRange((byte)0, (byte)8) ? Item.Opaque() : Item.Of(value.Span);

    private Item ReadPart(ReadOnlyMemory<byte> value) =>
        serializers.Select(serializer => serializer.TryRead(value)).FirstOrDefault(item => item is not null) ?? Item.Opaque();
}
