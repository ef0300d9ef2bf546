using Holdfast.Operations;
using Holdfast.Protocols.Scripting;
using Xunit;

namespace Holdfast.Tests.Scripting;

public sealed class ScriptThreadsTests
{
    [Fact]
    public async Task A_script_runs_neither_on_the_calling_thread_nor_in_the_pool()
    {
        var caller = Thread.CurrentThread;

        var thread = await new ScriptThreads(TimeProvider.System).RunAsync(_ => Thread.CurrentThread).WithinLimitAsync();

        Assert.NotSame(caller, thread);
        Assert.Equal("Lua", thread.Name);
    }

    [Fact]
    public async Task Long_scripts_take_turns_and_leave_threads_for_short_ones()
    {
        ScriptThreads threads = new(TimeProvider.System);
        using ManualResetEventSlim end = new();
        var running = 0;
        var scripts = Enumerable.Range(0, ScriptThreads.MostLong + 1).Select(_ => threads.RunAsync(RunLong)).ToList();

        var refused = await Task.WhenAny(scripts).WithinLimitAsync();
        Assert.Equal(Outcome.Busy, (await Assert.ThrowsAsync<OperationException>(() => refused)).Outcome);
        Assert.Equal(7, await threads.RunAsync(_ => 7).WithinLimitAsync());
        end.Set();

        var atOnce = await Task.WhenAll(scripts.Where(script => script != refused)).WithinLimitAsync();
        Assert.InRange(atOnce.Max(), 1, ScriptThreads.MostLongRunning);

        int RunLong(ScriptMeter meter)
        {
            meter.BecomeLong();
            var count = Interlocked.Increment(ref running);
            end.Wait();
            Interlocked.Decrement(ref running);
            return count;
        }
    }
}
