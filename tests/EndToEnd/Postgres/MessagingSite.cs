namespace Holdfast.Acceptance.Postgres;

/// <summary>Two instances on one database, with the listing key that their messages need. Each keeps its port.</summary>
internal sealed class MessagingSite(string url) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HoldfastProcess[] _instances = new HoldfastProcess[2];
    private readonly int[] _ports = [Ports.Free(), Ports.Free()];

    public Uri One => _instances[0].Redis!;

    public Uri Other => _instances[1].Redis!;

    public string Output => string.Concat(_instances.Select(instance => instance.Output));

    public static async Task<MessagingSite> StartAsync(string url)
    {
        MessagingSite site = new(url);
        await Task.WhenAll(site.StartAsync(0), site.StartAsync(1));
        return site;
    }

    /// <param name="instance">0 or 1.</param>
    public async Task StartAsync(int instance)
    {
        // Line ends do not matter.
        var key = _folder.Write($"listing{instance}.key", new string('k', 32) + (instance == 0 ? "" : "\r\n"));
        await (_instances[instance]?.DisposeAsync() ?? default);
        _instances[instance] = await HoldfastProcess.StartOnPostgresAsync(
            url,
            ("HOLDFAST__LISTING__KEY_FILE", key),
            ("HOLDFAST__REDIS__LISTEN_PORT", $"{_ports[instance]}"),
            Redis.Waits.Longest,
            HoldfastProcess.LongPostgresTimeout
        );
    }

    /// <inheritdoc cref="StartAsync(int)"/>
    public Task KillAsync(int instance)
    {
        _instances[instance].Signal(HoldfastProcess.SigKill);
        return _instances[instance].WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_instances.Select(instance => instance.DisposeAsync().AsTask()));
        _folder.Dispose();
    }
}
