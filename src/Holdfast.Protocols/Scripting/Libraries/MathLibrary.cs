using System.Security.Cryptography;
using Holdfast.Values;
using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The library <c>math</c> of Lua 5.1.</summary>
internal static class MathLibrary
{
    public static LuaTable Create() =>
        new Library("math.")
            .With("abs", Of(Math.Abs))
            .With("acos", Of(Math.Acos))
            .With("asin", Of(Math.Asin))
            .With("atan", Of(Math.Atan))
            .With("atan2", call => call.Return(Math.Atan2(call.Number(0), call.Number(1))))
            .With("ceil", Of(Math.Ceiling))
            .With("cos", Of(Math.Cos))
            .With("cosh", Of(Math.Cosh))
            .With("deg", Of(double.RadiansToDegrees))
            .With("exp", Of(Math.Exp))
            .With("floor", Of(Math.Floor))
            .With("fmod", Remainder)
            .With("frexp", SplitExponent)
            .With("huge", double.PositiveInfinity)
            .With("ldexp", call => call.Return(Math.ScaleB(call.Number(0), call.Integer(1))))
            .With("log", Of(Math.Log))
            .With("log10", Of(Math.Log10))
            .With("max", call => Fold(call, Math.Max))
            .With("min", call => Fold(call, Math.Min))
            .With("mod", Remainder)
            .With("modf", call => call.Return(Math.Truncate(call.Number(0)), call.Number(0) % 1))
            .With("pi", Math.PI)
            .With("pow", call => call.Return(Math.Pow(call.Number(0), call.Number(1))))
            .With("rad", Of(double.DegreesToRadians))
            .With("random", Draw)
            .With("randomseed", Seed)
            .With("sin", Of(Math.Sin))
            .With("sinh", Of(Math.Sinh))
            .With("sqrt", Of(Math.Sqrt))
            .With("tan", Of(Math.Tan))
            .With("tanh", Of(Math.Tanh))
            .Seal();

    private static Func<Invocation, int> Of(Func<double, double> function) => call => call.Return(function(call.Number(0)));

    private static int Remainder(Invocation call) => call.Return(call.Number(0) % call.Number(1));

    private static int SplitExponent(Invocation call)
    {
        var number = call.Number(0);
        var exponent = number == 0 || !double.IsFinite(number) ? 0 : Math.ILogB(number) + 1;
        return call.Return(Math.ScaleB(number, -exponent), exponent);
    }

    private static int Fold(Invocation call, Func<double, double, double> choose)
    {
        var chosen = call.Number(0);
        for (var index = 1; index < call.Count; index++)
        {
            call.Meter.Step(call[index].AsString()?.Length ?? 1);
            chosen = choose(chosen, call.Number(index));
        }

        return call.Return(chosen);
    }

    private static int Seed(Invocation call)
    {
        call.Run.Seed = SeedOf((int)Numbers.Truncate(call.Number(0)));
        return call.Return();
    }

    private static long SeedOf(int seed) => ((long)(uint)seed << 16) | 0x330E;

    /// <summary>The generator is lrand48 of POSIX, so that a seed gives the numbers that it gives on Redis.</summary>
    private static int Draw(Invocation call)
    {
        var seed = call.Run.Seed ?? SeedOf(RandomNumberGenerator.GetInt32(int.MaxValue));
        call.Run.Seed = seed = ((seed * 0x5DEECE66D) + 0xB) & ((1L << 48) - 1);
        var fraction = (double)((seed >> 17) % int.MaxValue) / int.MaxValue;
        if (call.Count is 0 or > 2)
        {
            return call.Count == 0 ? call.Return(fraction) : throw call.Error("wrong number of arguments");
        }

        double least = call.Count == 2 ? call.Integer(0) : 1;
        double most = call.Integer(call.Count - 1);
        return least <= most
            ? call.Return(Math.Floor(fraction * (most - least + 1)) + least)
            : throw call.BadArgument(call.Count - 1, "interval is empty");
    }
}
