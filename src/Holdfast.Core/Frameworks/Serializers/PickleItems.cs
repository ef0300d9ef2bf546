using System.Numerics;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads Python's pickle, from protocol 2 on. A call of a class or function becomes an opaque item.</summary>
internal sealed class PickleItems(ByteReader reader)
{
    private readonly List<Item> _stack = [];
    private readonly Stack<int> _marks = [];

    /// <summary>A string that occurs twice is written once, and then fetched from here.</summary>
    /// <remarks>The value chooses the indexes. In a dictionary, it could make them all collide.</remarks>
    private readonly List<Item?> _memo = [];

    /// <summary>The number of places in <see cref="_memo"/> that have an item.</summary>
    private int _remembered;

    /// <summary>The names are those of Python's module <c>pickletools</c>.</summary>
    private enum Opcode : byte
    {
        Mark = (byte)'(',
        EmptyTuple = (byte)')',
        Stop = (byte)'.',
        BinBytes = (byte)'B',
        ShortBinBytes = (byte)'C',
        BinFloat = (byte)'G',
        BinInt = (byte)'J',
        BinInt1 = (byte)'K',
        BinInt2 = (byte)'M',
        None = (byte)'N',
        Reduce = (byte)'R',
        BinUnicode = (byte)'X',
        EmptyList = (byte)']',
        Append = (byte)'a',
        Build = (byte)'b',
        Global = (byte)'c',
        Appends = (byte)'e',
        BinGet = (byte)'h',
        LongBinGet = (byte)'j',
        BinPut = (byte)'q',
        LongBinPut = (byte)'r',
        SetItem = (byte)'s',
        Tuple = (byte)'t',
        SetItems = (byte)'u',
        EmptyDict = (byte)'}',
        Proto = 0x80,
        NewObj = 0x81,
        Tuple1 = 0x85,
        Tuple2 = 0x86,
        Tuple3 = 0x87,
        NewTrue = 0x88,
        NewFalse = 0x89,
        Long1 = 0x8A,
        ShortBinUnicode = 0x8C,
        EmptySet = 0x8F,
        AddItems = 0x90,
        FrozenSet = 0x91,
        StackGlobal = 0x93,
        Memoize = 0x94,
        Frame = 0x95,
        ByteArray8 = 0x96,
    }

    private Item Top => ByteReader.At(_stack, _stack.Count - 1);

    public static Item? Read(ByteReader reader)
    {
        if (reader.Rest is not [(byte)Opcode.Proto, _, ..])
        {
            return null;
        }

        PickleItems pickle = new(reader);
        for (Opcode opcode; (opcode = (Opcode)reader.Byte()) != Opcode.Stop; )
        {
            reader.CountItem();
            if (pickle.ReadNewItem(opcode) is { } item)
            {
                pickle._stack.Add(item);
            }
            else
            {
                pickle.Apply(opcode);
            }
        }

        return pickle.Top;
    }

    /// <summary>Returns null for an opcode that puts no item on the stack.</summary>
    private Item? ReadNewItem(Opcode opcode) =>
        opcode switch
        {
            Opcode.None or Opcode.NewFalse => Item.Null(),
            Opcode.NewTrue => Item.Opaque(),
            Opcode.EmptyDict or Opcode.EmptyList or Opcode.EmptyTuple or Opcode.EmptySet => Item.Collection(),
            Opcode.BinInt1 => Item.Of(reader.LittleEndian(1)),
            Opcode.BinInt2 => Item.Of(reader.LittleEndian(2)),
            Opcode.BinInt => Item.Of(reader.LittleEndian(4, isSigned: true)),
            Opcode.Long1 => Item.Of(reader.LittleEndian(reader.Byte(), isSigned: true)),
            Opcode.BinFloat => OpaqueAfter(reader.Take(sizeof(double))),
            Opcode.ShortBinUnicode or Opcode.ShortBinBytes => Item.Of(reader.Take(reader.Byte()).Span),
            Opcode.BinUnicode or Opcode.BinBytes => Item.Of(reader.Take(reader.LittleEndian(4)).Span),
            Opcode.ByteArray8 => Item.Of(reader.Take(reader.LittleEndian(8)).Span),
            Opcode.BinGet => Recall(reader.Byte()),
            Opcode.LongBinGet => Recall(reader.LittleEndian(4)),
            Opcode.Tuple or Opcode.FrozenSet => ListOf(PopToMark()),
            Opcode.Tuple1 or Opcode.Tuple2 or Opcode.Tuple3 => ListOf(Pop(opcode - Opcode.Tuple1 + 1)),
            Opcode.Global => OpaqueAfter((reader.TakeUntil('\n').Length, reader.TakeUntil('\n').Length)),
            Opcode.StackGlobal or Opcode.Reduce or Opcode.NewObj => OpaqueAfter(Pop(2)),
            _ => null,
        };

    private void Apply(Opcode opcode)
    {
        switch (opcode)
        {
            case Opcode.Proto or Opcode.Frame:
                reader.Take(opcode == Opcode.Proto ? 1 : sizeof(long));
                break;
            case Opcode.Mark:
                _marks.Push(_stack.Count);
                break;
            case Opcode.Memoize:
                Remember(_remembered);
                break;
            case Opcode.BinPut or Opcode.LongBinPut:
                Remember(reader.LittleEndian(opcode == Opcode.BinPut ? 1 : 4));
                break;
            case Opcode.Append or Opcode.Appends or Opcode.AddItems:
                (opcode == Opcode.Append ? Pop(1) : PopToMark()).ForEach(member => Top.Append(member));
                break;
            case Opcode.SetItem or Opcode.SetItems:
                var pairs = opcode == Opcode.SetItem ? Pop(2) : PopToMark();
                for (var index = 0; index < pairs.Count; index += 2)
                {
                    Top.Add(pairs[index], pairs[Math.Min(index + 1, pairs.Count - 1)]);
                }

                break;
            case Opcode.Build:
                var state = Pop(1)[0];
                (Top.Kind, Top.Members) = (ItemKind.Opaque, state.Members);
                break;
            default:
                throw new FormatException();
        }
    }

    /// <param name="_">What the opcode has used up.</param>
    private static Item OpaqueAfter<T>(T _) => Item.Opaque();

    private static Item ListOf(List<Item> members)
    {
        var list = Item.Collection();
        members.ForEach(list.Append);
        return list;
    }

    /// <summary>Python numbers its memo without gaps, but an optimizer can leave some. The budget pays for each skipped place.</summary>
    private void Remember(BigInteger index)
    {
        const int PricePerPlace = 32;
        reader.Spend(PricePerPlace * Math.Max(0, (long)index - _memo.Count));
        while (_memo.Count <= index)
        {
            _memo.Add(null);
        }

        _remembered += _memo[(int)index] is null ? 1 : 0;
        _memo[(int)index] = Top;
    }

    private Item Recall(BigInteger index) => ByteReader.At(_memo, index) ?? throw new FormatException();

    private List<Item> PopToMark() => Pop(_marks.TryPop(out var mark) ? _stack.Count - mark : -1);

    private List<Item> Pop(int count)
    {
        ByteReader.Require(count >= 0 && count <= _stack.Count);
        reader.CountItem();
        var popped = _stack[^count..];
        _stack.RemoveRange(_stack.Count - count, count);
        return popped;
    }
}
