using System.Net;
using System.Net.Sockets;
using Holdfast.Lab.Against;
using Holdfast.Lab.Workload;
using Xunit;

namespace Holdfast.Lab.Tests.Scenarios;

public sealed class HttpLoadTests
{
    /// <summary>`workload: off` of a scenario that is played against a service: requests come, and nobody is there to take them.</summary>
    [Fact]
    public async Task While_no_instance_runs_every_request_fails_and_none_is_sent()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var sessions = new Uri($"http://{listener.LocalEndpoint}/sessions/v1/");
        using var load = new HttpLoad(sessions, new WorkloadOptions { Rate = 500, Timeout = TimeSpan.FromSeconds(1) }, TimeProvider.System, 1) { IsOn = false };
        using CancellationTokenSource stop = new();
        var coming = load.RunAsync(stop.Token);
        await Eventually.TrueAsync(() => load.Failed >= 10, "ten requests that fail");
        await stop.CancelAsync();
        await coming;
        Assert.False(listener.Pending());
        Assert.Equal(0, load.Served);
        Assert.Equal((0, load.Failed), load.TakeInterval());

        load.IsOn = true;
        using CancellationTokenSource again = new();
        coming = load.RunAsync(again.Token);
        await Eventually.TrueAsync(listener.Pending, "a request");
        await again.CancelAsync();
        await coming;
    }
}
