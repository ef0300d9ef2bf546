using Holdfast.Move.Out;
using Xunit;
using static Holdfast.Tests.Move.MovingInstance;

namespace Holdfast.Tests.Move;

public sealed class MirrorQueueTests
{
    private readonly MirrorQueue _queue = new() { NeedsSweep = false };

    [Fact]
    public void A_logout_goes_before_earlier_reads_and_each_key_waits_once()
    {
        _queue.NoteRead(KeyOf("read"));
        _queue.NoteRead(KeyOf("read"));
        _queue.NoteChanged(KeyOf("logout"));

        Assert.Equal([KeyOf("logout")], _queue.Take(1));
        Assert.Equal([KeyOf("read")], _queue.Take(10));
        Assert.False(_queue.NeedsSweep);
    }

    [Fact]
    public void A_full_queue_asks_for_a_sweep()
    {
        for (var number = 0; number < 20; number++)
        {
            _queue.NoteChanged(KeyOf($"{number}".PadRight(MirrorQueue.MaxBytes / 16)));
        }

        Assert.True(_queue.NeedsSweep);
        Assert.Equal(16, _queue.Take(20).Count);
    }
}
