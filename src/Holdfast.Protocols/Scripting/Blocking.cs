namespace Holdfast.Protocols.Scripting;

/// <summary>Waits on a script's own thread.</summary>
internal static class Blocking
{
#pragma warning disable VSTHRD002 // The thread belongs to one script, and nothing that it waits for needs it.
    public static T Wait<T>(ValueTask<T> task) => task.IsCompleted ? task.Result : task.AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
}
