using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.Proxying;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>A Holdfast with a password, listing and a limit on values: embedded, or on PostgreSQL behind a proxy.</summary>
internal sealed class ShapedStore : IAsyncDisposable
{
    public const string Password = "s3cret/word";

    private readonly TemporaryFolder _folder = new();
    private readonly KillableHoldfast _instance;
    private ProxyProcess? _proxy;

    private ShapedStore(SharedPostgres? postgres)
    {
        (string, string)[] settings =
        [
            ("HOLDFAST__REDIS__PASSWORD", Password),
            ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('k', 32))),
            ("HOLDFAST__LIMITS__MAX_VALUE_BYTES", "256KiB"),
        ];
        _instance = postgres is null
            ? KillableHoldfast.OnEmbeddedStore(settings)
            : KillableHoldfast.On(postgres, [.. settings, HoldfastProcess.LongPostgresTimeout]);
    }

    public Uri Address => _proxy?.Redis ?? _instance.Address;

    public string Connection => $"{Address.Authority},password={Password}";

    public HoldfastProcess Instance => _instance.Process;

    /// <param name="postgres">Null for the embedded store.</param>
    public static async Task<ShapedStore> StartAsync(SharedPostgres? postgres)
    {
        ShapedStore store = new(postgres);
        await store._instance.StartAsync();
        store._proxy = postgres is null ? null : await ProxyProcess.StartAsync([store._instance.Address]);
        return store;
    }

    public async ValueTask DisposeAsync()
    {
        await (_proxy?.DisposeAsync() ?? default);
        await _instance.DisposeAsync();
        _folder.Dispose();
    }
}
