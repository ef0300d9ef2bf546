using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Admin;
using Holdfast.Cli;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Holdfast.Hosting;
using Holdfast.Storage;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Engines;

/// <summary>An engine that the program has never heard of gets what its features offer, and no more.</summary>
public sealed class EngineFeatureTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private HoldfastServer _server = null!;
    private HttpClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        var options = TestServer.Options();
        options.Admin.Socket = _folder.Combine("admin.sock");
        options.CanaryInterval = TimeSpan.FromMilliseconds(50);
        ThirdEngine engine = new(new MemoryStore(TimeProvider.System));
        _server = new HoldfastServer(options, engine, TimeProvider.System, logOutput: Stream.Null);
        await _server.StartAsync(CancellationToken.None);
        _client = AdminClient.Connect(new AdminListener(null, options.Admin.Socket));
        _client.BaseAddress = new Uri("http://localhost");
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_status_has_its_hosts_and_warnings()
    {
        var status = JsonNode.Parse(await _client.GetStringAsync(AdminApi.Status.Path))!;

        Assert.Equal("degraded", (string?)status["health"]);
        Assert.Equal("primary:5432", (string?)status["hosts"]![0]!["address"]);
        Assert.Equal("fsync is off", (string?)status["warnings"]![0]);
    }

    [Fact]
    public async Task The_history_and_the_canaries_follow_its_hosts()
    {
        await Eventually.TrueAsync(() => ShowsAsync("/admin/history", "primary:5432"), "the host in the history");
        await Eventually.TrueAsync(() => ShowsAsync("/metrics", "coordinator=\"primary:5432\""), "a canary through the host");

        async Task<bool> ShowsAsync(string path, string text) =>
            (await _client.GetStringAsync(path)).Contains(text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"host": "a"}""", "a is the primary.")]
    [InlineData("""{"host": "a", "withdraw": true}""", "a is withdrawn.")]
    public async Task It_answers_whether_a_host_may_stop(string request, string reason)
    {
        using var answer = await PostAsync(AdminApi.OkToStop.Path, request);

        Assert.Equal(reason, (string?)JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["reason"]);
    }

    [Theory]
    [InlineData("/admin/backup", "Only the embedded store")]
    [InlineData("/admin/coordinators/drain", "The test store has no coordinators")]
    public async Task A_feature_that_it_lacks_is_refused(string path, string reason)
    {
        using var answer = await PostAsync(path, "{}");

        Assert.Equal(HttpStatusCode.NotImplemented, answer.StatusCode);
        Assert.Contains(reason, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_value_of_the_setting_has_a_class_of_its_own()
    {
        var values = Enum.GetValues<StorageEngine>();
        var classes = values.Select(value =>
            EngineChoice.For(new() { Storage = { Engine = value } }, TimeProvider.System).GetType()
        );

        Assert.Equal(values.Length, classes.Distinct().Count());
    }

    private async Task<HttpResponseMessage> PostAsync(string path, string json)
    {
        using StringContent content = new(json, Encoding.UTF8, "application/json");
        return await _client.PostAsync(path, content);
    }

    private sealed class ThirdEngine(MemoryStore store) : TestEngine(() => store), IHosts, IHostStops
    {
        private const string Host = "primary:5432";

        public override EngineCapabilities Capabilities => base.Capabilities with { Hosts = this, HostStops = this };

        public override async Task<EngineStatus> ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken) =>
            await base.ReadStatusAsync(storage, cancellationToken) with
            {
                Hosts = [new(Host, "Up", null, null)],
                Warnings = [new("fsync is off", LosesWrites: true)],
            };

        public IEnumerable<(string Address, string State)> ReadStates() => [(Host, "Up")];

        public IReadOnlyList<(string Address, IEntryStore Entries)> ThroughEach() => [(Host, Store)];

        public Task<StopAnswer> ClearAsync(string host, CancellationToken cancellationToken) =>
            Task.FromResult(new StopAnswer(StopVerdict.No, $"{host} is the primary."));

        public Task<StopAnswer> WithdrawAsync(string host, CancellationToken cancellationToken) =>
            Task.FromResult(new StopAnswer(StopVerdict.Yes, $"{host} is withdrawn."));
    }
}
