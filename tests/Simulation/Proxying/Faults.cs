using Holdfast.Simulation.Tests.Proxying.World;

namespace Holdfast.Simulation.Tests.Proxying;

public enum Fault
{
    Stop,
    Kill,
    Freeze,
    LoseStorage,
    LoseNetwork,

    /// <summary>It answers its probes, and fails the commands of clients.</summary>
    FailClients,
}

internal static class Faults
{
    /// <summary>Returns when the fault has ended.</summary>
    public static async Task SufferAsync(this ProxySite site, SimulatedInstance instance, Fault fault, TimeSpan time)
    {
        (Action Begin, Action End) steps = fault switch
        {
            Fault.Stop => (() => { }, instance.Start),
            Fault.Kill => (instance.Kill, instance.Start),
            Fault.Freeze => (instance.Freeze, instance.Thaw),
            Fault.LoseStorage => (instance.Storage.Cut, instance.Storage.Mend),
            Fault.LoseNetwork => (instance.Network.Cut, instance.Network.Mend),
            _ => (() => instance.Route.FailsClients = true, () => instance.Route.FailsClients = false),
        };
        if (fault == Fault.Stop)
        {
            await instance.StopAsync(drain: site.Random.Pick([TimeSpan.Zero, TimeSpan.FromSeconds(1)]));
        }

        steps.Begin();
        await site.PassAsync(time);
        steps.End();
    }
}
