using Holdfast.Protocols.Scripting.Libraries;
using Lua;
using Lua.Runtime;
using static Holdfast.Protocols.Scripting.Instructions;

namespace Holdfast.Protocols.Scripting;

/// <summary>Replaces the instructions that the interpreter does not run within limits, or not as Lua 5.1 does.</summary>
/// <remarks>
/// Each becomes a jump to a call at the end of its function, and a jump back. So no other jump changes. This class rewrites
/// compiled code, so run the comparison with Redis after each update of LuaCSharp.
/// </remarks>
internal sealed class Detours
{
    private readonly List<Instruction> _code;
    private readonly List<int> _lines;
    private readonly List<LuaValue> _constants;
    private readonly int _spare;

    private Detours(Prototype function)
    {
        _code = [.. function.Code];
        _lines = [.. function.LineInfo];
        _constants = [.. function.Constants];
        _spare = function.MaxStackSize;
    }

    public static Prototype Add(Prototype function)
    {
        Detours detours = new(function);
        for (var index = 0; index < function.Code.Length; index++)
        {
            detours.Replace(index);
        }

        return new(
            function.ChunkName,
            function.LineDefined,
            function.LastLineDefined,
            function.ParameterCount,
            function.MaxStackSize + 2,
            function.HasVariableArguments,
            [.. detours._constants],
            [.. detours._code],
            Array.ConvertAll(function.ChildPrototypes.ToArray(), Add),
            [.. detours._lines],
            [.. function.LocalVariables],
            [.. function.UpValues]
        );
    }

    private void Replace(int index)
    {
        var old = _code[index];
        switch (old.OpCode)
        {
            case OpCode.Concat: // the first operand makes room for the function, and so comes last
                Divert(
                    index,
                    Make(OpCode.Move, old.C + 1, old.B),
                    Load(old.B, Operators.Concatenate),
                    Make(OpCode.Call, old.B, old.C - old.B + 2, 2),
                    Make(OpCode.Move, old.A, old.B)
                );
                break;
            case OpCode.Len:
                Divert(
                    index,
                    Load(_spare, Operators.Length),
                    Make(OpCode.Move, _spare + 1, old.B),
                    Make(OpCode.Call, _spare, 2, 2),
                    Make(OpCode.Move, old.A, _spare)
                );
                break;
            case OpCode.VarArg when old.B == 0: // a call lowers the top of the stack; else old values would count as arguments
                Divert(index, Load(old.A, Operators.Nothing), Make(OpCode.Call, old.A, 1, 1), old);
                break;
            case OpCode.TailCall: // the frame stays, so that an error has its line; a return always follows
                _code[index] = Make(OpCode.Call, old.A, old.B);
                break;
        }
    }

    private Instruction Load(int register, LuaFunction function)
    {
        _constants.Add(function);
        return LoadConstant(register, _constants.Count - 1);
    }

    private void Divert(int index, params ReadOnlySpan<Instruction> detour)
    {
        _code[index] = Jump(index, _code.Count);
        _code.AddRange(detour);
        _code.Add(Jump(_code.Count, index + 1));
        _lines.AddRange(Enumerable.Repeat(_lines[index], detour.Length + 1));
    }
}
