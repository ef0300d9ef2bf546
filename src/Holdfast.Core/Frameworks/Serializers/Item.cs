using System.Globalization;
using System.Numerics;
using System.Text;

namespace Holdfast.Frameworks.Serializers;

public enum ItemKind
{
    Null,

    /// <summary>A string or a whole number.</summary>
    Text,

    /// <summary>A map, a list or an object, of which all members are known.</summary>
    Collection,

    /// <summary>Only the application knows what it means. Some of its members may be known.</summary>
    Opaque,
}

/// <summary>A part of a stored session, as plain data. No reader creates an object that a session names, or runs its code.</summary>
/// <remarks>
/// A reference to an earlier part is that same item, so items can form a circle, or a chain of any length. Many members can
/// also share one long name or text. Code that walks items must therefore limit its steps, and copy no text for each member.
/// </remarks>
public sealed class Item(ItemKind kind, string? text = null)
{
    public ItemKind Kind { get; set; } = kind;

    public string? Text { get; set; } = text;

    /// <summary>The members of a list have their index as their name. A key that is no text has an empty name.</summary>
    public List<(string Name, Item Value)> Members
    {
        get => field ??= [];
        set;
    }

    public static Item Null() => new(ItemKind.Null);

    public static Item Opaque() => new(ItemKind.Opaque);

    public static Item Collection() => new(ItemKind.Collection);

    public static Item Of(ReadOnlySpan<byte> utf8) => new(ItemKind.Text, Encoding.UTF8.GetString(utf8));

    /// <summary>No id has more than 128 bits, and the digits of a huge number would take long.</summary>
    public static Item Of(BigInteger number) =>
        number.GetBitLength() > 128 ? Opaque() : new(ItemKind.Text, number.ToString(CultureInfo.InvariantCulture));

    public void Add(Item key, Item value) => Members.Add((key.Text ?? "", value));

    public void Append(Item value) => Members.Add((Members.Count.ToString(CultureInfo.InvariantCulture), value));

    public Item? MemberOrNull(string name) => Members.Find(member => member.Name == name).Value;
}
