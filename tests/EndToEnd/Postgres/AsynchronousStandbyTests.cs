using Holdfast.Acceptance.Move;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>A primary and a standby with PostgreSQL's default, which lets no commit wait for the standby.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class AsynchronousStandbyTests : IAsyncLifetime
{
    private RealPostgres _primary = null!;
    private RealPostgres _standby = null!;

    private string Url => RealPostgres.UrlOf(_primary.Address, _standby.Address);

    public async ValueTask InitializeAsync()
    {
        _primary = await RealPostgres.StartPrimaryAsync();
        _standby = await _primary.AddStandbyAsync("second");
    }

    public async ValueTask DisposeAsync()
    {
        await _standby.DisposeAsync();
        await _primary.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_logout_that_the_standby_lacks_is_confirmed_only_by_the_next_primary(bool seesStatistics)
    {
        await (seesStatistics ? Task.CompletedTask : HideStatisticsAsync());
        await using var store = await Stores.OpenAsync(Url);
        await store.Commit(Put(Key("alice"), "in"), Put(Key("bob"), "in", store.NowMs + 3_600_000));
        var sender = await _primary.AskAsync("SELECT pid FROM pg_stat_replication");
        HoldfastProcess.Signal(int.Parse(sender!, System.Globalization.CultureInfo.InvariantCulture), HoldfastProcess.SigStop);
        Assert.Equal(StoreStatus.Ok, await store.Renew(Key("bob"), 7_200_000));

        var logout = store.Commit(new Change(ChangeKind.Delete, Key("alice")));
        await _primary.WaitUntilAsync("SELECT count(*) = 1 FROM holdfast_entries");
        Assert.Equal("in", await store.Text(Key("bob")));
        Assert.False(logout.IsCompleted);
        _primary.Kill();
        await _standby.PromoteAsync();

        Assert.Equal(StoreStatus.Ok, await logout);
        Assert.Equal((null, "in"), (await store.Text(Key("alice")), await store.Text(Key("bob"))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_silent_standby_stops_no_write_and_the_status_is_degraded_until_it_keeps_up(bool seesStatistics)
    {
        await (seesStatistics ? Task.CompletedTask : HideStatisticsAsync());
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(
            seesStatistics ? RealPostgres.UrlOf(_primary.Address) : Url
        );
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await UntilStatusAsync("HEALTHY", "renewals");

        _standby.Freeze();
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "a", "v"));
        await UntilStatusAsync("DEGRADED", "keeps");
        Assert.Equal(":1\r\n", await client.AskAsync("DEL", "a"));

        _standby.Wake();
        await UntilStatusAsync("HEALTHY", "renewals");

        Task UntilStatusAsync(params string[] words) =>
            Eventually.TrueAsync(
                async () =>
                    (await holdfast.RunAsync("status")).Output is var status
                    && words.All(word => status.Contains(word, StringComparison.Ordinal)),
                words[0]
            );
    }

    private Task<string?> HideStatisticsAsync() => _primary.AskAsync("REVOKE pg_read_all_stats FROM holdfast");
}
