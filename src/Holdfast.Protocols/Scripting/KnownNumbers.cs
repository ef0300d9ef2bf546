using Holdfast.Protocols.Scripting.Libraries;
using Lua;
using Lua.Runtime;

namespace Holdfast.Protocols.Scripting;

/// <summary>Finds the arithmetic of a function whose operands are certainly numbers. It needs no guard, so loops keep their speed.</summary>
/// <remarks>It follows all paths through the code, and keeps for each instruction the registers that have a number on every one.</remarks>
internal sealed class KnownNumbers
{
    /// <summary>Only so many registers are followed.</summary>
    private const int Registers = 64;

    private readonly Prototype _function;
    private readonly ulong?[] _numbers;
    private readonly Stack<int> _changed = [];

    /// <summary>The registers that no inner function can write.</summary>
    private readonly ulong _private = ulong.MaxValue;

    public KnownNumbers(Prototype function)
    {
        (_function, _numbers) = (function, new ulong?[function.Code.Length + 2]);
        foreach (var child in function.ChildPrototypes)
        {
            foreach (var captured in child.UpValues)
            {
                _private &= captured.IsLocal ? ~Bit(captured.Index) : ulong.MaxValue;
            }
        }

        Reach(0, 0);
        while (_changed.TryPop(out var index))
        {
            Follow(index);
        }
    }

    /// <param name="index">Of an arithmetic instruction.</param>
    public bool HasOnlyNumbers(int index) =>
        _function.Code[index] is var instruction
        && IsNumber(index, instruction.B)
        && (instruction.OpCode == OpCode.Unm || IsNumber(index, instruction.C));

    private static ulong Bit(int register) => register < Registers ? 1UL << register : 0;

    private bool IsNumber(int index, int operand) =>
        operand >= Instructions.FirstConstant
            ? IsConstantNumber(operand - Instructions.FirstConstant)
            : (_numbers[index] & Bit(operand)) > 0;

    private bool IsConstantNumber(int constant) => _function.Constants[constant].Type == LuaValueType.Number;

    private void Follow(int index)
    {
        var (instruction, before) = (_function.Code[index], _numbers[index]!.Value);
        var target = Bit(instruction.A);
        var after = instruction.OpCode switch
        {
            OpCode.LoadK => With(IsConstantNumber(instruction.Bx)),
            OpCode.Move => With(IsNumber(index, instruction.B)),
            OpCode.Len => With(true),
            OpCode.ForLoop => before | Bit(instruction.A + 3),
            var code when Arithmetic.Of(code) is not null => With(HasOnlyNumbers(index)),
            OpCode.GetUpVal or OpCode.GetTabUp or OpCode.GetTable or OpCode.TestSet => With(false),
            OpCode.Jmp
            or OpCode.Eq
            or OpCode.Lt
            or OpCode.Le
            or OpCode.Test
            or OpCode.SetTable
            or OpCode.SetTabUp
            or OpCode.SetUpVal => before,
            OpCode.Concat => before & (Bit(Math.Min(instruction.A, instruction.B)) - 1),
            _ => before & (target - 1), // any other may write all registers from its first one on
        };
        if (Instructions.Jumps(instruction))
        {
            Reach(index + 1 + instruction.SBx, after);
        }

        if (instruction.OpCode is OpCode.Eq or OpCode.Lt or OpCode.Le or OpCode.Test or OpCode.TestSet or OpCode.LoadBool)
        {
            Reach(index + 2, after);
        }

        if (instruction.OpCode is not (OpCode.Jmp or OpCode.ForPrep or OpCode.Return))
        {
            Reach(index + 1, instruction.OpCode == OpCode.ForLoop ? before & ~Bit(instruction.A + 3) : after);
        }

        ulong With(bool isNumber) => isNumber ? before | target : before & ~target;
    }

    private void Reach(int index, ulong numbers)
    {
        var merged = numbers & _private & (_numbers[index] ?? ulong.MaxValue);
        if (index < _function.Code.Length && merged != _numbers[index])
        {
            _numbers[index] = merged;
            _changed.Push(index);
        }
    }
}
