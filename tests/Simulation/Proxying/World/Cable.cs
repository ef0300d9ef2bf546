using Holdfast.Lab.Simulation;

namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>The network between two machines. As with TCP, what is sent during a cut arrives after it, and in its order.</summary>
internal sealed class Cable(Scheduler scheduler, Randomness random)
{
    private readonly Queue<Action> _held = [];
    private TimeSpan _lastArrival;

    public bool IsCut { get; private set; }

    /// <summary>What a slow network adds to each way.</summary>
    public TimeSpan Delay { get; set; }

    public void Send(Action arrive)
    {
        var due = scheduler.Now + Delay + random.Between(TimeSpan.FromMicroseconds(50), TimeSpan.FromMilliseconds(1));
        _lastArrival = due > _lastArrival ? due : _lastArrival;
        scheduler.At(_lastArrival, () => Deliver(arrive));
    }

    public void Cut() => IsCut = true;

    public void Mend()
    {
        IsCut = false;
        while (_held.TryDequeue(out var arrive))
        {
            SimulatedProcess.Outside(arrive); // as from the scheduler, and not within the test that mends
        }
    }

    private void Deliver(Action arrive)
    {
        if (IsCut)
        {
            _held.Enqueue(arrive);
        }
        else
        {
            arrive();
        }
    }
}
