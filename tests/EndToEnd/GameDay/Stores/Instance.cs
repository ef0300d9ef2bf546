using Holdfast.Acceptance.Postgres;
using Holdfast.Admin;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>One Holdfast with the shipped timeouts, and no setting about frameworks. It has the same ports at each start.</summary>
internal sealed class Instance : IAsyncDisposable
{
    private readonly string _storage;
    private readonly HeldPort[] _held;
    private HoldfastProcess? _process;

    /// <param name="storage">The settings of its store.</param>
    /// <param name="holdsPorts">Whether its ports stay open while no process runs.</param>
    public Instance(string storage, bool holdsPorts)
    {
        _storage = storage;
        _held = holdsPorts ? [new(), new()] : [];
        (Port, RedisPort) = holdsPorts ? (_held[0].Port, _held[1].Port) : (Ports.Free(), Ports.Free());
    }

    public int Port { get; }

    public int RedisPort { get; }

    public int ProcessId => _process!.Id;

    public HoldfastProcess Process => _process!;

    public async Task StartAsync() =>
        _process = await HoldfastProcess.StartAsShippedAsync(
            _storage,
            Port,
            RedisPort,
            [.. _held.Select(port => port.Descriptor)]
        );

    /// <summary>Waits until it has found the other instance on its storage.</summary>
    public Task WaitForPeerAsync() => PeerTests.UntilStatesAsync(_process!, "Serving", "Serving");

    public Task<StatusView> ReadStatusAsync() => ReadStatusAsync(Process.Admin);

    public static async Task<StatusView> ReadStatusAsync(Uri address)
    {
        using HttpClient admin = new();
        return (await admin.GetFromJsonAsync(new Uri(address, AdminApi.Status.Path), AdminJson.Default.StatusView))!;
    }

    public Task StopAsync() => EndAsync(HoldfastProcess.SigTerm);

    public Task KillAsync() => EndAsync(HoldfastProcess.SigKill);

    public void Freeze() => _process!.Signal(HoldfastProcess.SigStop);

    public void Wake() => _process!.Signal(HoldfastProcess.SigCont);

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        Array.ForEach(_held, port => port.Dispose());
    }

    private async Task EndAsync(int signal)
    {
        _process!.Signal(signal);
        await _process.WaitForExitAsync();
        await _process.DisposeAsync();
        _process = null;
    }
}
