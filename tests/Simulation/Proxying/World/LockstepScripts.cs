using Holdfast.Protocols.Scripting;

namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>A script needs a thread, because it blocks. Here that thread runs only while the simulation's thread waits for it.</summary>
internal sealed class LockstepScripts(SimulatedProcess process) : IScriptThreads
{
    public async Task<T> RunAsync<T>(Func<ScriptMeter, T> work)
    {
        using SemaphoreSlim scriptsTurn = new(0);
        using SemaphoreSlim simulationsTurn = new(0);
        TaskCompletionSource<T> done = new();
        Task? command = null;
        Thread script = new(Run) { IsBackground = true };
        script.Start();
        while (!TryFinish())
        {
            await command!.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
        }

        script.Join();
        return await done.Task;

        bool TryFinish()
        {
            process.ThreadId = script.ManagedThreadId;
            scriptsTurn.Release();
            simulationsTurn.Wait();
            process.ThreadId = Environment.CurrentManagedThreadId;
            return done.Task.IsCompleted;
        }

        void Run()
        {
            scriptsTurn.Wait();
            SynchronizationContext.SetSynchronizationContext(process);
            try
            {
                done.SetResult(work(new(process.Time, () => { }) { Suspend = Suspend }));
            }
            catch (Exception failure)
            {
                done.SetException(failure);
            }

            simulationsTurn.Release();
        }

        // The script of a killed process waits here until the test program ends.
        void Suspend(Task until)
        {
            command = until;
            simulationsTurn.Release();
            scriptsTurn.Wait();
        }
    }
}
