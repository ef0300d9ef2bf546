using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>One call of a library function: its arguments from 0 on, its errors and its results.</summary>
internal readonly struct Invocation(LuaFunctionExecutionContext context, string name)
{
    private readonly int _first = context.FrameBase;

    public ScriptRun Run { get; } = ScriptRun.Current;

    public ScriptMeter Meter => Run.Meter;

    public int Count => context.ArgumentCount;

    public LuaValue this[int index] => index < Count ? context.State.Stack[_first + index] : LuaValue.Nil;

    /// <param name="body">Returns what one of the <c>Return</c> methods gives it.</param>
    public static LuaFunction Function(string name, Func<Invocation, int> body) => new(name, (context, _) =>
        {
            Invocation call = new(context, name);
            call.Meter.Reserve(0);
            return new(body(call));
        });

    public ReadOnlySpan<LuaValue> From(int index) => context.State.Stack.AsSpan().Slice(_first, Count)[Math.Min(index, Count)..];

    public LuaValue Any(int index) => index < Count ? this[index] : throw BadArgument(index, "value expected");

    public string Text(int index) => this[index].ToText() ?? throw WrongType(index, "string");

    public double Number(int index) => this[index].ToNumber() ?? throw WrongType(index, "number");

    public int Integer(int index) => (int)Number(index);

    public int Integer(int index, int otherwise) => this[index].IsNil() ? otherwise : Integer(index);

    /// <summary>A table to read.</summary>
    public LuaTable Table(int index) => ReadOnlyTables.ContentsOf(this[index].AsTable() ?? throw WrongType(index, "table"));

    public LuaTable WritableTable(int index) =>
        ReferenceEquals(Table(index), this[index].AsTable()) ? Table(index) : throw Raise(ReadOnlyTables.Refusal);

    public int Return() => context.Return();

    public int Return(LuaValue result) => context.Return(result);

    public int Return(params ReadOnlySpan<LuaValue> results) => context.Return(results);

    public int ReturnOrNil(double? number) => Return(number ?? LuaValue.Nil);

    /// <summary>An error whose text starts with the line of a caller.</summary>
    public ScriptError Error(string text, int level = 1) =>
        Raise(SourceLine.Of(context.State.GetCallStackFrames(), level)?.Prefix + text);

    public ScriptError Raise(LuaValue value) => new(value, SourceLine.Of(context.State.GetCallStackFrames(), 1));

    public ScriptError BadArgument(int index, string problem) => Error($"bad argument #{index + 1} to '{name}' ({problem})");

    public ScriptError WrongType(int index, string expected) =>
        BadArgument(index, $"{expected} expected, got {(index < Count ? this[index].TypeName() : "no value")}");
}
