using System.Runtime.ExceptionServices;
using Lua;
using Lua.Runtime;
using Lua.Standard;

namespace Holdfast.Protocols.Scripting;

/// <summary>One run of a script, from start to end on one thread. It shares only read-only tables with other runs.</summary>
internal sealed class ScriptRun
{
    private const int MostBytesLeftInPool = 64 * 1024;

    /// <summary>Other scripts may have put objects on top of this one's.</summary>
    private const int PoolMargin = 32;

    private static readonly Prototype s_empty = LuaState
        .Create()
        .Load("return function() end".AsSpan(), "empty")
        .Proto.ChildPrototypes[0];
    private static readonly LuaFunction s_setAnyMetatable = new(DebugLibrary.Instance.SetMetatable);
    private static readonly LuaFunction s_hook = new(
        (context, _) =>
        {
            Current.Meter.Check();
            Current.ScheduleCheck();
            return new(context.Return());
        }
    );

    [ThreadStatic]
    private static ScriptRun? s_current;

    private int _depth;
    private int _deepest;

    public ScriptRun(IScriptHost host, ScriptMeter meter, LuaTable keys, LuaTable arguments)
    {
        (Host, Meter) = (host, meter);
        Globals = Libraries.Globals.For(keys, arguments);
    }

    public static ScriptRun Current => s_current!;

    public IScriptHost Host { get; }

    public ScriptMeter Meter { get; }

    public LuaState State { get; } = LuaState.Create();

    public LuaTable Globals { get; }

    /// <summary>What <c>redis.setresp</c> has chosen.</summary>
    public bool IsResp3 { get; set; }

    /// <summary>The state of <c>math.random</c>; null before its first use.</summary>
    public long? Seed { get; set; }

    /// <summary>Returns the first result of the script, or its error.</summary>
    /// <exception cref="Operations.OperationException">A limit was reached, or the storage failed.</exception>
    public (LuaValue Result, ScriptError? Error) Run(Prototype script)
    {
        s_current = this;
        try
        {
            Call(s_setAnyMetatable, "", Libraries.Globals.StringMetatable);
            ScheduleCheck();
            var error = Protect(new LuaClosure(State, script, Globals), [], out var results);
            return (results.FirstOrDefault(), error);
        }
        finally
        {
            s_current = null;
            if (Meter.AllocatedBytes > MostBytesLeftInPool)
            {
                ContextPool.Overwrite(_deepest + PoolMargin);
            }
        }
    }

    /// <summary>Calls a function, and returns its first result.</summary>
    public LuaValue Call(LuaValue function, params ReadOnlySpan<LuaValue> arguments)
    {
        var start = State.Stack.Count;
        Invoke(function, arguments);
        var result = State.Stack.Count > start ? State.Stack[start] : LuaValue.Nil;
        State.Stack.PopUntil(start);
        return result;
    }

    /// <summary>The only place that catches errors. It lets everything pass that is no ordinary error of Lua.</summary>
    public ScriptError? Protect(LuaValue function, ReadOnlySpan<LuaValue> arguments, out LuaValue[] results)
    {
        var start = State.Stack.Count;
        Exception? failure = null;
        results = [];
        try
        {
            Invoke(function, arguments);
            results = State.Stack.AsSpan()[start..].ToArray();
        }
        catch (Exception caught)
        {
            failure = caught; // a throw from within this block would keep the deep stack of the first one
        }

        if (failure is null)
        {
            State.Stack.PopUntil(start);
            return null;
        }

        var cause = InterpreterErrors.Translate(failure);
        if (cause is not ScriptError)
        {
            ExceptionDispatchInfo.Throw(cause);
        }

        Unwind(start);
        Meter.Check();
        return (ScriptError)cause;
    }

    /// <summary>
    /// After an error, the interpreter leaves closures pointing at the stack of the functions that it has left. The return of a function in
    /// their place gives the closures their own copies.
    /// </summary>
    private void Unwind(int start)
    {
        State.Stack.NotifyTop(start + 1);
        State.Stack[start] = new LuaClosure(State, s_empty, Globals);
        Blocking.Wait(State.CallAsync(start));
        State.Stack.PopUntil(start);
    }

    private void ScheduleCheck() => State.SetHook(s_hook, "", Meter.InstructionsPerCheck);

    private void Invoke(LuaValue function, ReadOnlySpan<LuaValue> arguments)
    {
        if (_depth == ScriptLimits.Depth)
        {
            throw ScriptLimits.TooDeep();
        }

        var start = State.Stack.Count;
        State.Stack.Push(function);
        State.Stack.PushRange(arguments);
        _deepest = Math.Max(_deepest, ++_depth);
        try
        {
            Blocking.Wait(State.CallAsync(start));
        }
        finally
        {
            _depth--;
        }
    }
}
