using Holdfast.Protocols.Scripting.Libraries;
using Lua;
using Lua.Runtime;

namespace Holdfast.Protocols.Scripting;

/// <summary>Puts a call of <see cref="Arithmetic"/> before each instruction that would convert a string to a number.</summary>
/// <remarks>Unlike <see cref="Detours"/>, it leaves the instruction in its place, so that its errors still name the variable.</remarks>
internal sealed class StringOperands
{
    private const int SpareRegisters = 4;

    private readonly List<Instruction> _code = [];
    private readonly List<LuaValue> _constants;
    private readonly int _spare;

    private StringOperands(Prototype function) => (_constants, _spare) = ([.. function.Constants], function.MaxStackSize);

    public static Prototype Guard(Prototype function)
    {
        StringOperands guarded = new(function);
        KnownNumbers numbers = new(function);
        List<int> lines = [];

        // For each old instruction: where its new ones begin, and where it stands itself.
        var (starts, places) = (new int[function.Code.Length + 1], new int[function.Code.Length]);
        for (var index = 0; index < places.Length; index++)
        {
            places[index] = guarded.Add(function.Code[index], () => numbers.HasOnlyNumbers(index));
            starts[index + 1] = guarded._code.Count;
            lines.AddRange(Enumerable.Repeat(function.LineInfo[index], starts[index + 1] - starts[index]));
        }

        for (var index = 0; index < places.Length; index++)
        {
            if (function.Code[index] is var jump && Instructions.Jumps(jump))
            {
                jump.SBx = Instructions.Jump(places[index], starts[index + 1 + jump.SBx]).SBx;
                guarded._code[places[index]] = jump;
            }
        }

        return new(
            function.ChunkName,
            function.LineDefined,
            function.LastLineDefined,
            function.ParameterCount,
            function.MaxStackSize + SpareRegisters,
            function.HasVariableArguments,
            [.. guarded._constants],
            [.. guarded._code],
            Array.ConvertAll(function.ChildPrototypes.ToArray(), Guard),
            [.. lines],
            Array.ConvertAll(function.LocalVariables.ToArray(), local =>
                local with
                {
                    StartPc = starts[local.StartPc],
                    EndPc = starts[local.EndPc],
                }
            ),
            [.. function.UpValues]
        );
    }

    /// <param name="source">A register or a constant, as an instruction names its operands.</param>
    private static Instruction Copy(int register, int source) =>
        source < Instructions.FirstConstant
            ? Instructions.Make(OpCode.Move, register, source)
            : Instructions.LoadConstant(register, source - Instructions.FirstConstant);

    private static Instruction Skip(int instructions) => Instructions.Jump(0, instructions + 1);

    /// <summary>Returns the place of the instruction itself.</summary>
    private int Add(Instruction old, Func<bool> hasOnlyNumbers)
    {
        if (Arithmetic.Of(old.OpCode) is { } onStrings && !hasOnlyNumbers())
        {
            Call(onStrings, results: 2, old.B, old.OpCode == OpCode.Unm ? old.B : old.C);
            _code.AddRange(Instructions.Make(OpCode.Test, _spare, 0, 1), Skip(2), old, Skip(1), Copy(old.A, _spare + 1));
            return _code.Count - 3;
        }

        if (old.OpCode == OpCode.ForPrep)
        {
            Call(Arithmetic.LoopValues, results: 3, old.A, old.A + 1, old.A + 2);
            _code.AddRange(Enumerable.Range(0, 3).Select(value => Copy(old.A + value, _spare + value)));
        }

        _code.Add(old);
        return _code.Count - 1;
    }

    /// <summary>The results are in the spare registers.</summary>
    private void Call(LuaFunction function, int results, params int[] operands)
    {
        _constants.Add(function);
        _code.Add(Instructions.LoadConstant(_spare, _constants.Count - 1));
        _code.AddRange(operands.Select((operand, index) => Copy(_spare + 1 + index, operand)));
        _code.Add(Instructions.Make(OpCode.Call, _spare, operands.Length + 1, results + 1));
    }
}
