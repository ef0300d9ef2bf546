using Lua.Runtime;

namespace Holdfast.Protocols.Scripting;

/// <summary>Makes instructions for the interpreter.</summary>
internal static class Instructions
{
    /// <summary>An operand from this number on names a constant, and not a register.</summary>
    public const int FirstConstant = 256;

    public static bool Jumps(Instruction instruction) =>
        instruction.OpCode is OpCode.Jmp or OpCode.ForPrep or OpCode.ForLoop or OpCode.TForLoop;

    public static Instruction Make(OpCode code, int a, int b, int c = 0) =>
        new()
        {
            OpCode = code,
            A = a,
            B = b,
            C = c,
        };

    public static Instruction Jump(int from, int to) =>
        Math.Abs(to - from) < Instruction.MaxArgSBx
            ? new() { OpCode = OpCode.Jmp, SBx = to - from - 1 }
            : throw ScriptLimits.TooLong();

    public static Instruction LoadConstant(int register, int constant) =>
        new()
        {
            OpCode = OpCode.LoadK,
            A = register,
            Bx = constant,
        };
}
