using Lua;
using Lua.Runtime;

namespace Holdfast.Protocols.Scripting;

/// <summary>The interpreter pools an object for each nested call and does not clear it, so it keeps a finished script's memory alive.</summary>
internal static class ContextPool
{
    private static readonly Prototype s_callArgument = LuaState.Create().Load("(...)()".AsSpan(), "pool").Proto;

    /// <summary>Uses the last objects of the pool for calls that hold nothing.</summary>
    public static void Overwrite(int count)
    {
        var state = LuaState.Create();
        LuaClosure caller = new(state, s_callArgument);
        LuaFunction? deeper = null;
        deeper = new(
            (context, cancellation) =>
            {
                if (count-- > 0)
                {
                    Blocking.Wait(state.CallAsync(caller, [deeper!], cancellation));
                }

                return new(context.Return());
            }
        );
        Blocking.Wait(state.CallAsync(deeper, []));
    }
}
