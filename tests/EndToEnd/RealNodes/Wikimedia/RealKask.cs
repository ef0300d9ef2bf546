using System.Net;
using Holdfast.Acceptance.Cluster;
using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Acceptance.RealNodes.Wikimedia;

/// <summary>Kask itself, with the command line and the file of a <see cref="KaskPod"/>.</summary>
internal sealed class RealKask(ForeignProgram process, int port) : IDisposable
{
    public Uri Sessions { get; } = new($"http://127.0.0.1:{port}/sessions/v1/");

    public static async Task<RealKask> StartAsync(RunOptions options, CqlClusterOptions cluster)
    {
        var (port, file) = (Ports.Free(), Path.Combine(options.Work, "kask.yaml"));
        await File.WriteAllTextAsync(file, KaskPod.SettingsFor(cluster, port));
        RealKask kask = new(ForeignProgram.Start(options.Work, options.Kask!, ["--config", file]), port);
        await Eventually.TrueAsync(kask.IsReadyAsync, "a ready Kask");
        return kask;
    }

    public void Dispose() => process.Dispose();

    private async Task<bool> IsReadyAsync()
    {
        try
        {
            return await KaskPod.StatusOfAsync(new(Sessions, "/healthz")) == HttpStatusCode.OK;
        }
        catch (HttpRequestException refused)
        {
            return process.HasExited ? throw new InvalidOperationException($"Kask has ended: {process.Printed}", refused) : false;
        }
    }
}
