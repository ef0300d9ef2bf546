using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>Holdfast on any engine.</summary>
/// <param name="start">Starts the program with a folder that is the same at each start, and with a variable for its port.</param>
internal sealed class KillableHoldfast(Func<string, (string Name, string Value), Task<HoldfastProcess>> start) : IKillableStore
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<string> _refusals = [];
    private HoldfastProcess? _process;

    public Uri Address { get; } = new($"redis://127.0.0.1:{Ports.Free()}");

    public HoldfastProcess Process => _process!;

    public static KillableHoldfast OnEmbeddedStore(params (string, string)[] settings) =>
        new((folder, port) => HoldfastProcess.StartAsync(folder, environment: [port, HoldfastProcess.LongDeadline, .. settings]));

    public static KillableHoldfast On(SharedPostgres postgres, params (string, string)[] settings)
    {
        string? url = null;
        return new(
            async (_, port) =>
                await HoldfastProcess.StartOnPostgresAsync(url ??= (await postgres.NewSchemaAsync()).Url, [port, .. settings])
        );
    }

    public async Task StartAsync() => _process = await start(_folder.Path, ("HOLDFAST__REDIS__LISTEN_PORT", $"{Address.Port}"));

    public async Task KillAsync()
    {
        await CollectRefusalsAsync(); // the counter ends with the process
        _process!.Signal(HoldfastProcess.SigKill);
        await _process.WaitForExitAsync();
        await _process.DisposeAsync();
        _process = null;
    }

    /// <summary>For a process that a signal has ended.</summary>
    public async Task RestartAsync()
    {
        await Process.WaitForExitAsync();
        await Process.DisposeAsync();
        await StartAsync();
    }

    public void Freeze() => _process!.Signal(HoldfastProcess.SigStop);

    public void Wake() => _process!.Signal(HoldfastProcess.SigCont);

    public async Task AssertNothingRefusedAsync()
    {
        await CollectRefusalsAsync();
        Assert.True(_refusals.Count == 0, string.Join('\n', _refusals));
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task CollectRefusalsAsync()
    {
        using HttpClient http = new();
        string scrape = await http.GetStringAsync(new Uri(_process!.Admin, "metrics"));
        string[] series =
        [
            .. scrape.Split('\n').Where(line => line.StartsWith("holdfast_refusals_total", StringComparison.Ordinal)),
        ];
        Assert.NotEmpty(series);
        _refusals.AddRange(series.Where(line => line.Split(' ')[1] != "0"));
    }
}
