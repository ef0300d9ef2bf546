using System.Numerics;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads the stream of Java's <c>ObjectOutputStream</c>. An object becomes the collection of its fields.</summary>
internal sealed class JavaItems(ByteReader reader)
{
    private const int FirstHandle = 0x7E0000;

    /// <summary>A string, an object or a class that occurs twice is written once. Later it is only its handle.</summary>
    private readonly List<object> _handles = [];

    /// <summary>The names are those of the specification's type codes.</summary>
    private enum Code : byte
    {
        Null = 0x70,
        Reference = 0x71,
        ClassDesc = 0x72,
        Object = 0x73,
        String = 0x74,
        Array = 0x75,
        Class = 0x76,
        BlockData = 0x77,
        EndBlockData = 0x78,
        BlockDataLong = 0x7A,
        LongString = 0x7C,
        Enum = 0x7E,
    }

    public static Item? Read(ByteReader reader) => reader.TrySkip([0xAC, 0xED, 0, 5]) ? new JavaItems(reader).ReadItem() : null;

    private Item ReadItem() =>
        reader.Nested(() =>
            (Code)reader.Byte() switch
            {
                Code.Null => Item.Null(),
                Code.Reference => ReadReference<Item>(),
                Code.String => Keep(ReadText(2)),
                Code.LongString => Keep(ReadText(8)),
                Code.Object => ReadObject(ReadClass() ?? throw new FormatException()),
                Code.Array => ReadArray(ReadClass()?.Name is ['[', var type, ..] ? type : throw new FormatException()),
                Code.Class => ReadConstant(hasName: false),
                Code.Enum => ReadConstant(hasName: true),
                _ => throw new FormatException(),
            }
        );

    private Item ReadObject(JavaClass type)
    {
        var item = Keep(Item.Collection());
        ReadFields(type, item);
        if (type.Name is "java.lang.Long" or "java.lang.Integer" or "java.lang.Short" && item.MemberOrNull("value") is { } number)
        {
            (item.Kind, item.Text) = (number.Kind, number.Text);
        }

        return item;
    }

    /// <summary>The fields of the superclasses come first.</summary>
    private Item ReadFields(JavaClass? type, Item owner) =>
        type is null
            ? owner
            : reader.Nested(() =>
            {
                ReadFields(type.Parent, owner);
                type.Fields.ForEach(one => owner.Members.Add((one.Name, ReadField(one.Type))));
                if (type.WritesOwnData)
                {
                    owner.Kind = ItemKind.Opaque;
                    ReadAnnotation(owner);
                }

                return owner;
            });

    private Item ReadField(char type)
    {
        if (type is 'L' or '[')
        {
            return ReadItem();
        }

        reader.CountItem();
        var number = reader.BigEndian(SizeOf(type), isSigned: true);
        return type is 'S' or 'I' or 'J' ? Item.Of(number) : Item.Opaque();
    }

    private Item ReadArray(char type)
    {
        var (array, count) = (Keep(Item.Collection()), reader.BigEndian(4));
        if (type is not ('L' or '['))
        {
            reader.Take(count * SizeOf(type));
            (array.Kind, count) = (ItemKind.Opaque, 0);
        }

        for (; count > 0; count--)
        {
            array.Append(ReadItem());
        }

        return array;
    }

    private Item ReadConstant(bool hasName)
    {
        ReadClass();
        var constant = Keep(Item.Opaque());
        _ = hasName ? ReadItem() : null;
        return constant;
    }

    private JavaClass? ReadClass() =>
        reader.Nested(() =>
            (Code)reader.Byte() switch
            {
                Code.Null => null,
                Code.Reference => ReadReference<JavaClass>(),
                Code.ClassDesc => ReadNewClass(),
                _ => throw new FormatException(),
            }
        );

    private JavaClass ReadNewClass()
    {
        const byte HasWriteMethod = 0x01;
        const byte IsExternalizable = 0x04;
        var name = ReadText(2).Text!;
        reader.Take(sizeof(long)); // its serialVersionUID
        var type = Keep(new JavaClass(name, (reader.Byte() & (HasWriteMethod | IsExternalizable)) != 0));
        for (var count = reader.BigEndian(2); count > 0; count--)
        {
            reader.CountItem();
            type.Fields.Add(((char)reader.Byte(), ReadText(2).Text!));
            _ = type.Fields[^1].Type is 'L' or '[' ? ReadItem() : null; // the name of the field's class
        }

        ReadAnnotation(owner: null);
        type.Parent = ReadClass();
        return type;
    }

    /// <summary>Reads what a class has written itself, such as the elements of a list. Its objects take handles.</summary>
    /// <param name="owner">Gets the objects as further members; null to drop them.</param>
    private void ReadAnnotation(Item? owner)
    {
        while (!reader.TrySkip([(byte)Code.EndBlockData]))
        {
            if (reader.Rest is [(byte)Code.BlockData or (byte)Code.BlockDataLong, ..])
            {
                reader.Take(reader.BigEndian(reader.Byte() == (byte)Code.BlockData ? 1 : 4));
            }
            else
            {
                var item = ReadItem();
                owner?.Append(item);
            }
        }
    }

    private static BigInteger SizeOf(char type) =>
        type switch
        {
            'B' or 'Z' => 1,
            'C' or 'S' => 2,
            'I' or 'F' => 4,
            'J' or 'D' => 8,
            _ => throw new FormatException(),
        };

    private Item ReadText(int lengthBytes) => Item.Of(reader.Take(reader.BigEndian(lengthBytes)).Span);

    private T ReadReference<T>()
        where T : class => ByteReader.At(_handles, reader.BigEndian(4) - FirstHandle) as T ?? throw new FormatException();

    private T Keep<T>(T handled)
        where T : class
    {
        _handles.Add(handled);
        return handled;
    }

    private sealed class JavaClass(string name, bool writesOwnData)
    {
        public string Name => name;

        public bool WritesOwnData => writesOwnData;

        public List<(char Type, string Name)> Fields { get; } = [];

        public JavaClass? Parent { get; set; }
    }
}
