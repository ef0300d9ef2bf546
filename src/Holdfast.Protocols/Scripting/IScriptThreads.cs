namespace Holdfast.Protocols.Scripting;

/// <summary>Gives each script a thread that it may block. A simulation brings its own, so that a seed decides the course.</summary>
public interface IScriptThreads
{
    Task<T> RunAsync<T>(Func<ScriptMeter, T> work);
}
