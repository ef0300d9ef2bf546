using System.Globalization;
using Holdfast.Acceptance.Cluster;
using Holdfast.Testing.Incidents.Plans;
using Xunit;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>Does the faults of a scene to real nodes.</summary>
/// <param name="cluster">The nodes.</param>
/// <param name="instance">Answers <c>ok-to-stop</c>; null if no scene asks first.</param>
internal sealed class RealFaults(RealCluster cluster, HoldfastProcess? instance)
{
    /// <summary>Returns when every fault is over.</summary>
    /// <returns>The wrong answers of <c>ok-to-stop</c>.</returns>
    public async Task<IReadOnlyList<string>> PlayAsync(Scene scene)
    {
        List<string> wrong = [];
        Task before = Task.CompletedTask;
        foreach (PlannedFault fault in scene.Plan.Faults)
        {
            if (scene.AsksFirst)
            {
                string host = cluster.Named(fault.Nodes).Single().Address.ToString();
                Task asking = InstanceCalls.CommandAsync(instance!, 0, "ok-to-stop", host, "--wait", "5m");
                if (await Task.WhenAny(before, asking) == asking && asking.IsCompletedSuccessfully)
                {
                    wrong.Add($"ok-to-stop cleared {fault.Nodes} while the node before it was down or blind");
                }

                await before;
                await asking;
            }

            await before;
            RunClock.Say($"  {fault.Kind} {fault.Nodes} {string.Join(' ', fault.Arguments)}");
            before = Task.WhenAll(cluster.Named(fault.Nodes).Select(node => ApplyAsync(fault, node)));
        }

        await before;
        return wrong;
    }

    private async Task ApplyAsync(PlannedFault fault, CassandraNode node)
    {
        double seconds = double.Parse(fault.Arguments.Single()["for=".Length..^1], CultureInfo.InvariantCulture);
        switch (fault.Kind)
        {
            case "kill":
                await node.EndAsync(HoldfastProcess.SigKill);
                await RunClock.WaitAsync(seconds);
                node.Start();
                break;
            case "pause":
                await PauseAsync(node, seconds);
                break;
            case "cut":
                cluster.Network.Cut(node.Address);
                await RunClock.WaitAsync(seconds);
                cluster.Network.Heal(node.Address);
                break;
            case "rejoin-blind":
                await RejoinBlindAsync(node, seconds);
                break;
            case "stutter":
                await StutterAsync(node, seconds);
                break;
            default:
                throw new NotSupportedException($"Real nodes have no fault {fault.Kind}.");
        }
    }

    private static async Task PauseAsync(CassandraNode node, double seconds)
    {
        node.Signal(HoldfastProcess.SigStop);
        await RunClock.WaitAsync(seconds);
        node.Signal(HoldfastProcess.SigCont);
    }

    private static async Task StutterAsync(CassandraNode node, double seconds)
    {
        const double Stopped = 0.5;
        const double Running = 0.12;
        for (double passed = 0; passed < seconds; passed += Stopped + Running)
        {
            await PauseAsync(node, Stopped);
            await RunClock.WaitAsync(Running);
        }
    }

    private async Task RejoinBlindAsync(CassandraNode node, double seconds)
    {
        await node.EndAsync(HoldfastProcess.SigTerm);
        cluster.Network.Cut(node.Address);
        node.Start();
        await Eventually.TrueAsync(() => node.TakesClients, $"{node.Name}, which takes clients");
        await RunClock.WaitAsync(seconds);
        Assert.True(node.PeersUp == 0, $"{node.Name} was not blind: the cut of the network did not work");
        cluster.Network.Heal(node.Address);
    }
}
