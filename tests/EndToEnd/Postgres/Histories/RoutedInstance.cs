using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Acceptance.Postgres.Histories;

/// <summary>An instance with its own route to each of three hosts. It can start at any moment, and its reads give up soon.</summary>
internal sealed class RoutedInstance : IAsyncDisposable
{
    private static readonly TimeSpan s_readTimeout = TimeSpan.FromSeconds(1.5);

    private readonly Route[] _routes;
    private readonly bool[] _isCut = new bool[3];
    private readonly PostgresStoreOptions _options;

    /// <param name="listed">How many of the hosts its URL names.</param>
    /// <param name="readsStandbys">With null, the instance waits for the word of a Patroni, which nobody asks here.</param>
    public RoutedInstance(ThreeHosts hosts, int listed = 3, bool? readsStandbys = true)
    {
        _routes = [new(hosts[0].Port), new(hosts[1].Port), new(hosts[2].Port)];
        _options = new()
        {
            Url = RealPostgres.UrlOf(_routes[..listed].Select(route => route.Address)),
            Timeout = Eventually.Limit,
            ReadsStandbys = readsStandbys,
            PatroniPort = readsStandbys is null ? 8008 : 0,
        };
        Store = new(_options, TimeProvider.System, NullLogger.Instance);
    }

    public PostgresSessionStore Store { get; private set; }

    /// <summary>Why standby reads are not ready; null if they are.</summary>
    public string? Problem => Store.StandbyReads!.FindProblem();

    /// <summary>Cuts the routes to these hosts, and heals the others.</summary>
    public void CutOnly(params int[] hosts)
    {
        foreach (var (host, route) in _routes.Index().Where(route => hosts.Contains(route.Index) != _isCut[route.Index]))
        {
            _isCut[host] = !_isCut[host];
            ((Action)(_isCut[host] ? route.Cut : route.Heal))();
        }
    }

    /// <summary>The new process does not reach the hosts in <paramref name="cut"/>.</summary>
    public async Task RestartAsync(params int[] cut)
    {
        CutOnly();
        _options.Timeout = TimeSpan.Zero; // ends the reads that still wait
        await Store.DisposeAsync();
        _options.Timeout = Eventually.Limit;
        CutOnly(cut);
        Store = new(_options, TimeProvider.System, NullLogger.Instance);
    }

    /// <summary>Returns which of the keys exist, or null if the read waits. A slow machine only makes a read count as waiting.</summary>
    public async Task<bool[]?> TryReadAsync(SessionKey[] keys)
    {
        using CancellationTokenSource giveUp = new();
        var reading = ((IEntryStore)Store).ReadManyAsync(keys, static (_, _) => true, giveUp.Token).AsTask();
        await Task.WhenAny(reading, Task.Delay(s_readTimeout, TimeProvider.System));
        await giveUp.CancelAsync();
        try
        {
            var read = await reading;
            return read.Result.Status == StoreStatus.Ok ? Array.ConvertAll(read.Entries, entry => entry is not null) : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    public override string ToString() =>
        $"cut off from [{string.Join(", ", Enumerable.Range(0, 3).Where(host => _isCut[host]))}]";

    public async ValueTask DisposeAsync()
    {
        _options.Timeout = TimeSpan.Zero;
        await Store.DisposeAsync();
        foreach (var route in _routes)
        {
            await route.DisposeAsync();
        }
    }
}
