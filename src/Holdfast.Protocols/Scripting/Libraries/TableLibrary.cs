using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The library <c>table</c> of Lua 5.1.</summary>
internal static class TableLibrary
{
    public static LuaTable Create() =>
        new Library("table.")
            .With("concat", Concatenate)
            .With("getn", call => call.Return(call.Table(0).Length()))
            .With("insert", Insert)
            .With("maxn", HighestIndex)
            .With("remove", Remove)
            .With("sort", Sort)
            .Without("foreach", "foreachi", "setn")
            .Seal();

    private static int Concatenate(Invocation call)
    {
        var table = call.Table(0);
        var separator = call[1].IsNil() ? "" : call.Text(1);
        var last = call.Integer(3, table.Length());
        TextBuilder text = new(call.Meter);
        for (long index = call.Integer(2, 1); index <= last; index++)
        {
            var item = table[index];
            text.Add(
                item.ToText() ?? throw call.Error($"invalid value ({item.TypeName()}) at index {index} in table for 'concat'")
            );
            text.Add(index < last ? separator : "");
        }

        return call.Return(text.Finish());
    }

    private static int Insert(Invocation call)
    {
        var table = call.WritableTable(0);
        var end = table.Length() + 1;
        var position = call.Count switch
        {
            2 => end,
            3 => call.Integer(1),
            _ => throw call.Error("wrong number of arguments to 'insert'"),
        };
        for (var index = end; index > position; index--)
        {
            call.Meter.Step();
            table[index] = table[index - 1];
        }

        table[position] = call[call.Count - 1];
        return call.Return();
    }

    private static int Remove(Invocation call)
    {
        var table = call.WritableTable(0);
        var last = table.Length();
        var position = call.Integer(1, last);
        if (position < 1 || position > last)
        {
            return call.Return();
        }

        var removed = table[position];
        for (var index = position; index < last; index++)
        {
            call.Meter.Step();
            table[index] = table[index + 1];
        }

        table[last] = LuaValue.Nil;
        return call.Return(removed);
    }

    private static int HighestIndex(Invocation call)
    {
        double highest = 0;
        foreach (var (key, _) in call.Table(0))
        {
            call.Meter.Step();
            highest = key.Type == LuaValueType.Number ? Math.Max(highest, key.Read<double>()) : highest;
        }

        return call.Return(highest);
    }

    /// <summary>A merge sort, because the sorts of .NET wrap the errors of a comparison and throw for one that is not consistent.</summary>
    private static int Sort(Invocation call)
    {
        var table = call.WritableTable(0);
        if (call[1].Type is not (LuaValueType.Nil or LuaValueType.Function))
        {
            throw call.WrongType(1, "function");
        }

        var count = table.Length();
        call.Meter.Reserve(2L * count * System.Runtime.CompilerServices.Unsafe.SizeOf<LuaValue>());
        var (items, merged) = (new LuaValue[count], new LuaValue[count]);
        for (var index = 0; index < count; index++)
        {
            items[index] = table[index + 1];
        }

        for (var width = 1; width < count; width *= 2)
        {
            for (var start = 0; start < count; start += 2 * width)
            {
                var length = Math.Min(2 * width, count - start);
                Merge(call, items.AsSpan(start, length), Math.Min(width, length), merged.AsSpan(start, length));
            }

            (items, merged) = (merged, items);
        }

        for (var index = 0; index < count; index++)
        {
            table[index + 1] = items[index];
        }

        return call.Return();
    }

    private static void Merge(Invocation call, ReadOnlySpan<LuaValue> runs, int middle, Span<LuaValue> merged)
    {
        var (left, right) = (0, middle);
        foreach (ref var item in merged)
        {
            var takesRight = left == middle || (right < runs.Length && IsLess(call, runs[right], runs[left]));
            item = takesRight ? runs[right++] : runs[left++];
        }
    }

    private static bool IsLess(Invocation call, LuaValue left, LuaValue right)
    {
        call.Meter.Step(left.AsString()?.Length + 1 ?? 1);
        var order = call[1].IsNil() ? left.Metamethod("__lt") : call[1];
        if (!order.IsNil())
        {
            call.Meter.Check();
            return call.Run.Call(order, left, right).ToBoolean();
        }

        return (left.Type, right.Type) switch
        {
            (LuaValueType.Number, LuaValueType.Number) => left.Read<double>() < right.Read<double>(),
            (LuaValueType.String, LuaValueType.String) => string.CompareOrdinal(left.AsString(), right.AsString()) < 0,
            _ when left.Type == right.Type => throw call.Raise($"attempt to compare two {left.TypeName()} values"),
            _ => throw call.Raise($"attempt to compare {left.TypeName()} with {right.TypeName()}"),
        };
    }
}
