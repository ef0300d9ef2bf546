using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Tests.Http;
using OpenTelemetry.Exporter;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>A collector that is away, or takes a connection and says nothing, is nothing that a request or an operator waits for.</summary>
[Collection("traces")] // a collector of one test would also get the traces of the others
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class OtlpExportTests
{
    private const string Target = TestServer.Base + "foo";

    [Theory]
    [InlineData(OtlpExportProtocol.HttpProtobuf)]
    [InlineData(OtlpExportProtocol.Grpc)]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task While_a_collector_does_not_answer_requests_are_served_and_the_service_stops(OtlpExportProtocol protocol)
    {
        using TcpListener hanging = new(IPAddress.Loopback, 0);
        hanging.Start();
        await using var server = await TestServer.StartAsync(Options(hanging, protocol));
        await SendAsync(server, 200);
        using var hangs = await hanging.AcceptTcpClientAsync().WithinLimitAsync(); // an export has begun

        await SendAsync(server, 2_500); // more than the exporter keeps
        await server.Server.LeaveAsync(drain: false, CancellationToken.None);
    }

    private static async Task SendAsync(TestServer server, int requests)
    {
        for (var i = 0; i < requests; i++)
        {
            Assert.Equal(404, (await server.SendAsync("GET", Target)).Status);
        }
    }

    [Fact]
    public async Task A_collector_that_is_away_is_told_of_once()
    {
        TcpListener away = new(IPAddress.Loopback, Ports.Free());
        away.Start();
        var options = Options(away, OtlpExportProtocol.HttpProtobuf);
        away.Dispose();
        await using var server = await TestServer.StartAsync(options);

        await SendAsync(server, 1);
        var line = await server.LogLineAsync("The collector at ");
        Assert.Equal(
            $"The collector at {options.Telemetry.OtlpEndpoint} does not take traces (ConnectionError): they are dropped until it does",
            line["msg"]!.GetValue<string>());
        await SendAsync(server, 10);
        await server.Server.LeaveAsync(drain: false, CancellationToken.None);
        Assert.Single(server.Lines(), said => said["msg"]!.GetValue<string>().Contains("does not take traces", StringComparison.Ordinal));
    }

    private static HoldfastOptions Options(TcpListener collector, OtlpExportProtocol protocol)
    {
        var options = TestServer.Options();
        options.Telemetry.OtlpEndpoint = new Uri($"http://{collector.LocalEndpoint}/");
        options.Telemetry.OtlpProtocol = protocol;
        options.Telemetry.TraceSampleRatio = 1;
        return options;
    }
}
