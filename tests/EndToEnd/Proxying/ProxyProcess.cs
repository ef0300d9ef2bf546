using Holdfast.Admin;
using Xunit;

namespace Holdfast.Acceptance.Proxying;

/// <summary><c>holdfast proxy</c> as a child process.</summary>
internal sealed class ProxyProcess : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();
    private readonly Testing.HoldfastProcess _process;

    private ProxyProcess(string[] arguments, (string, string)[] environment) =>
        _process = Testing.HoldfastProcess.Start(
            _folder.Path,
            ["proxy", .. arguments],
            [("HOLDFAST__ADMIN__LISTEN_PORT", "0"), .. environment]
        );

    public Uri Redis { get; private set; } = null!;

    public Uri Admin { get; private set; } = null!;

    public int Id => _process.Id;

    public string Output => _process.Output + _process.Error;

    /// <summary>Returns when it uses all the instances.</summary>
    public static async Task<ProxyProcess> StartAsync(
        IEnumerable<Uri> instances,
        params (string Name, string Value)[] environment
    )
    {
        var proxy = await ListenAsync(
            ["--redis", "0", "--to", string.Join(',', instances.Select(instance => instance.Authority))],
            environment
        );
        try
        {
            await proxy.UntilAllServeAsync();
            return proxy;
        }
        catch
        {
            await proxy.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns when it listens.</summary>
    public static async Task<ProxyProcess> ListenAsync(string[] arguments, params (string Name, string Value)[] environment)
    {
        ProxyProcess proxy = new(arguments, environment);
        try
        {
            (proxy.Redis, proxy.Admin) = await proxy._process.ServingAsync();
            return proxy;
        }
        catch
        {
            await proxy.DisposeAsync();
            throw;
        }
    }

    public async Task<ProxyStatus> ReadStatusAsync() =>
        (await _http.GetFromJsonAsync(new Uri(Admin, AdminApi.ProxyStatus.Path), AdminJson.Default.ProxyStatus))!;

    public Task UntilAllServeAsync() =>
        Eventually.TrueAsync(
            async () =>
                (await ReadStatusAsync()).Instances is [_, ..] instances
                && instances.All(instance => instance.State == "serving"),
            "a proxy that uses all its instances"
        );

    /// <summary>Runs <c>holdfast status --proxy</c>.</summary>
    public Task<(int ExitCode, string Output, string Error)> RunStatusAsync(params string[] options) =>
        Testing.HoldfastProcess.RunAsync(_folder.Path, ["status", "--proxy", "--admin", Admin.ToString(), .. options]);

    public Task<int> TerminateAsync() => _process.TerminateAsync();

    public Task<int> ExitAsync() => _process.ExitAsync();

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', Output.Split('\n').TakeLast(60))); // shown if the test fails
        _http.Dispose();
        _folder.Dispose();
    }
}
