using System.Net;
using Holdfast.Acceptance.Cluster;

namespace Holdfast.Acceptance.RealNodes.Wikimedia;

/// <summary>Follows docs/operate/replace-kask.md from a running Kask to Holdfast and back, with both outages in between.</summary>
internal sealed class ReplaceKaskScene(RunOptions options, WikimediaCluster cluster, WikiTraffic traffic, Findings findings)
{
    public const string Name = "kask";

    private const double MostExtraReads = 0.10;
    private const int Standstills = 10;

    /// <summary>The page adds this to the section <c>cassandra</c>. Kask reads it too.</summary>
    private string Settings =>
        KaskPod
            .SettingsFor(cluster.Client)
            .Replace("cassandra:\n", "cassandra:\n  query_timeout_ms: 2300\n", StringComparison.Ordinal);

    public static async Task PlayAsync(RunOptions options, RunReport report)
    {
        options = options with { Work = Directory.CreateDirectory(Path.Combine(options.Work, Name)).FullName };
        await using WikimediaCluster cluster = new(options);
        using WikiTraffic traffic = new();
        RunClock.Say($"starting {cluster.Real.Nodes.Count} nodes as Wikimedia has them");
        await cluster.StartAsync();
        report.Note($"In Kask's place, on {cluster.Real.Nodes.Count} nodes of {cluster.Real.Nodes[0].Versions}:");
        await new ReplaceKaskScene(options, cluster, traffic, new(report)).PlayAsync();
    }

    private async Task PlayAsync()
    {
        using (var kask = await RealKask.StartAsync(options, cluster.Client))
        {
            await traffic.VisitAsync(kask.Sessions, RunClock.WaitAsync(10)); // not counted: Java compiles
            findings.CheckAllRight("At the logins through Kask", await traffic.LogInAsync(kask.Sessions));
            var ofKask = await MeasureAsync("Through Kask", kask.Sessions);
            await TryWrongPasswordAsync();

            await using var pod = await KaskPod.StartAsync(Settings);
            try
            {
                await pod.UntilReadyAsync();
                await traffic.VisitAsync(pod.Sessions, RunClock.WaitAsync(10));
                CompareCosts(await MeasureAsync("Through one pod of Holdfast, with Kask's sessions", pod.Sessions), ofKask);
                await LogOutThroughEachAsync(kask.Sessions, pod.Sessions);
                await StandStillAsync(pod);

                Outages outages = new(cluster, traffic, findings, pod);
                await outages.BlindNodeAsync(kask);
                await outages.NoQuorumAsync(kask);
                await outages.FullDisksAsync();
                findings.Check(
                    await pod.Process.TerminateAsync() == 0,
                    $"All {pod.Log.Count} lines of the pod's output are JSON."
                );
            }
            finally
            {
                await File.WriteAllTextAsync(Path.Combine(options.Work, "holdfast.log"), pod.Process.Output + pod.Process.Error);
            }
        }

        using var again = await RealKask.StartAsync(options, cluster.Client);
        findings.CheckAllRight("Back on Kask", await traffic.VisitAsync(again.Sessions, RunClock.WaitAsync(10)));
    }

    /// <summary>Returns Cassandra's operations for a request of the usual mix. They include all that the service does by itself.</summary>
    private async Task<(double Reads, double Writes)> MeasureAsync(string how, Uri service)
    {
        var before = await cluster.CountAsync();
        var answers = await traffic.VisitAsync(service, RunClock.WaitAsync(60));
        var after = await cluster.CountAsync();
        findings.CheckAllRight(how, answers);

        // The draw of the mix varies, so each operation is compared with the requests that need it.
        double reads = answers.Count(answer => answer.Status is HttpStatusCode.OK or HttpStatusCode.NotFound);
        return ((after.Reads - before.Reads) / reads, (after.Writes - before.Writes) / (answers.Length - reads));
    }

    private void CompareCosts((double Reads, double Writes) holdfast, (double Reads, double Writes) kask)
    {
        var (reads, writes) = ((holdfast.Reads / kask.Reads) - 1, (holdfast.Writes / kask.Writes) - 1);
        findings.Check(reads <= MostExtraReads, $"Holdfast caused {reads:P1} more reads than Kask, and {writes:P1} more writes.");
    }

    private async Task TryWrongPasswordAsync()
    {
        await using var pod = await KaskPod.StartAsync(
            Settings.Replace(cluster.Client.Password!, "wrong", StringComparison.Ordinal)
        );
        await pod.UntilLoggedAsync("password");
        var probe = await pod.ProbeAsync();
        findings.Check(probe == HttpStatusCode.ServiceUnavailable, $"With a wrong password, /healthz answered {(int)probe}.");
    }

    private async Task LogOutThroughEachAsync(Uri kask, Uri holdfast)
    {
        using HttpClient http = new();
        var held = 0;
        foreach (var (one, other) in new[] { (kask, holdfast), (holdfast, kask) })
        {
            using var login = await http.PostAsync(new Uri(one, "shared"), new StringContent($"through {one}"));
            var isShared = await http.GetStringAsync(new Uri(other, "shared")) == $"through {one}";
            using var logout = await http.DeleteAsync(new Uri(other, "shared"));
            held += isShared && await KaskPod.StatusOfAsync(new(one, "shared")) == HttpStatusCode.NotFound ? 1 : 0;
        }

        findings.Check(held == 2, $"A session of one program was read and deleted by the other in {held} of 2 directions.");
    }

    private async Task StandStillAsync(KaskPod pod)
    {
        await using var other = await KaskPod.StartAsync(Settings, ("HOLDFAST__SHUTDOWN__DRAIN", "0s"));
        await other.UntilReadyAsync();
        foreach (var place in Enum.GetValues<WaitingPlace>())
        {
            var undone = 0;
            for (var round = 0; round < Standstills; round++)
            {
                undone += await StoppedPod.IsLogoutUndoneAsync(pod, other, $"enwiki:MWSession:{place}{round}", place) ? 1 : 0;
            }

            findings.Check(
                undone == 0,
                $"A POST that waited in a stopped pod ({place}) undid {undone} of {Standstills} logouts."
            );
        }

        await other.Process.TerminateAsync();
    }
}
