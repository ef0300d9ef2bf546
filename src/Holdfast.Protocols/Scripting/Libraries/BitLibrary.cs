using System.Buffers.Binary;
using System.Globalization;
using Holdfast.Values;
using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The library <c>bit</c>: operations on numbers of 32 bits with a sign.</summary>
internal static class BitLibrary
{
    public static LuaTable Create() =>
        new Library("bit.")
            .With("arshift", call => call.Return(Bits(call, 0) >> Bits(call, 1)))
            .With("band", call => Fold(call, (left, right) => left & right))
            .With("bnot", call => call.Return(~Bits(call, 0)))
            .With("bor", call => Fold(call, (left, right) => left | right))
            .With("bswap", call => call.Return(BinaryPrimitives.ReverseEndianness(Bits(call, 0))))
            .With("bxor", call => Fold(call, (left, right) => left ^ right))
            .With("lshift", call => call.Return(Bits(call, 0) << Bits(call, 1)))
            .With("rol", call => call.Return(int.RotateLeft(Bits(call, 0), Bits(call, 1))))
            .With("ror", call => call.Return(int.RotateRight(Bits(call, 0), Bits(call, 1))))
            .With("rshift", call => call.Return(Bits(call, 0) >>> Bits(call, 1)))
            .With("tobit", call => call.Return(Bits(call, 0)))
            .With("tohex", ToHex)
            .Seal();

    private static int Bits(Invocation call, int index) => (int)Numbers.Truncate(Math.Round(call.Number(index)));

    private static int Fold(Invocation call, Func<int, int, int> combine)
    {
        var bits = Bits(call, 0);
        for (var index = 1; index < call.Count; index++)
        {
            call.Meter.Step(call[index].AsString()?.Length ?? 1);
            bits = combine(bits, Bits(call, index));
        }

        return call.Return(bits);
    }

    private static int ToHex(Invocation call)
    {
        var digits = call.Count < 2 ? 8 : Math.Clamp(Bits(call, 1), -8, 8);
        return call.Return(Bits(call, 0).ToString(digits < 0 ? "X8" : "x8", CultureInfo.InvariantCulture)[^Math.Abs(digits)..]);
    }
}
