using Holdfast.Acceptance.Cluster;
using Xunit;

namespace Holdfast.Acceptance.Cassandra;

/// <summary>One cluster for the tests of a class, and instances on it that have the same patterns.</summary>
public sealed class LabWithAtomicKeys : IAsyncLifetime
{
    private Task<ClusterOnSockets>? _cluster;

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync()
    {
        if (_cluster is { IsCompletedSuccessfully: true })
        {
            await (await _cluster).DisposeAsync();
        }
    }

    internal async Task<long> CountAtomicKeysAsync(int database)
    {
        await using var store = (await _cluster!).OpenStore(["*"]);
        var count = await store.Entries!.Capabilities.SlowListing!.CountAsync(database, default);
        Assert.Null(count.Result.Reason);
        return count.Keys;
    }

    /// <summary>Writes a key as one that was written a minute ago, and arrives only now.</summary>
    internal async Task WriteLateAsync(string key, int database)
    {
        await using var store = (await _cluster!).OpenStore(["*"]);
        var put = Storage.Contract.EntryCalls.Put(Storage.Contract.EntryCalls.Key(key, database), "late");
        var late = store.Entries!.Capabilities.BackdatedWrites!;
        Assert.Null((await late.PutAsOfAsync(put, store.Entries.NowMs - 60_000, default)).Reason);
    }

    /// <summary>Returns when the first pattern is in force. Its star must stand at the end.</summary>
    internal async Task<HoldfastProcess> StartAsync(string patterns, params (string, string)[] more)
    {
        (string, string)[] settings =
        [
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
            ("HOLDFAST__CASSANDRA__ATOMIC_KEYS", patterns),
            .. more,
        ];
        var holdfast = await HoldfastProcess.StartOnClusterAsync(
            await (_cluster ??= ClusterOnSockets.StartAsync(18)),
            protection: true,
            settings
        );
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        var key = patterns.Split(',')[0].Replace("*", "first", StringComparison.Ordinal);

        // A plain key counts as deleted even if it was missing. That tells the two apart without a refusal.
        await Eventually.TrueAsync(
            async () => await client.AskAsync("GET", key) == "$-1\r\n" && await client.AskAsync("DEL", key) == ":0\r\n",
            "a pattern in force"
        );
        return holdfast;
    }
}
