using Holdfast.Acceptance.Move;
using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>The clock of a real primary steps, while all other clocks stay right.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ClockStepTests : IAsyncLifetime
{
    private readonly SteppingClock _clock = new();
    private RealPostgres _primary = null!;

    public async ValueTask InitializeAsync()
    {
        _primary = await RealPostgres.StartPrimaryAsync();
        await _clock.GiveToAsync(_primary);
    }

    public async ValueTask DisposeAsync()
    {
        await _primary.DisposeAsync();
        _clock.Dispose();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(-2, Traits = [TestRun.Trait, TestRun.Long])]
    public async Task A_step_ends_no_session_and_keeps_no_lock_and_the_status_names_the_clock(int hours)
    {
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(_primary.Address));
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await client.PipelineAsync("SET staying in EX 1440", "SET leaving in EX 1440", "SET lock:before 1 NX EX 2");

        _clock.SetAhead(TimeSpan.FromHours(hours));
        await UntilStatusAsync($"The clock of {_primary.Address} is 7");

        Assert.Contains("DEGRADED", (await holdfast.RunAsync("status")).Output, StringComparison.Ordinal);
        using HttpClient http = new();
        Assert.Matches(
            $$"""holdfast_postgres_clock_ahead_seconds\{clock="{{_primary.Address}}"\} {{(hours < 0 ? "-" : "")}}7[12]\d\d""",
            await http.GetStringAsync(new Uri(holdfast.Admin, "metrics"))
        );
        Assert.Equal("$2\r\nin\r\n", await client.AskAsync("GET", "staying"));
        Assert.Equal(":1\r\n", await client.AskAsync("DEL", "leaving"));
        await UntilGoneAsync("lock:before");
        await client.PipelineAsync("SET new in EX 1440", "SET lock:during 1 NX EX 2");

        _clock.SetAhead(TimeSpan.Zero);
        await UntilStatusAsync("HEALTHY");

        Assert.Equal(":2\r\n", await client.AskAsync("EXISTS", "staying", "leaving", "new"));
        await UntilGoneAsync("lock:during");

        Task UntilGoneAsync(string key) =>
            Eventually.TrueAsync(async () => await client.AskAsync("EXISTS", key) == ":0\r\n", key);

        Task UntilStatusAsync(string text) =>
            Eventually.TrueAsync(
                async () => (await holdfast.RunAsync("status")).Output.Contains(text, StringComparison.Ordinal),
                text
            );
    }

    /// <summary>With standbys, their clocks outvote the primary. Without, the new instance finds the note of the running one.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task An_instance_that_starts_during_a_step_has_the_right_time(int standbys)
    {
        await using var second = standbys > 0 ? await _primary.AddStandbyAsync("second") : null;
        await using var third = standbys > 1 ? await _primary.AddStandbyAsync("third") : null;
        var url = RealPostgres.UrlOf(new[] { _primary, second, third }.OfType<RealPostgres>().Select(host => host.Address));
        await using (var first = await Stores.OpenAsync(url))
        {
            await first.Commit(Put(Key("user"), "in", first.NowMs + TimeSpan.MillisecondsPerHour));
            if (standbys == 0)
            {
                await StepAsync(first);
                await _primary.WaitUntilAsync(
                    "SELECT EXISTS (SELECT FROM holdfast_receipts WHERE batch BETWEEN 10000000 AND 11000000)"
                );
            }
        }

        _clock.SetAhead(TimeSpan.FromHours(3));
        await using var started = await Stores.OpenAsync(url);

        Assert.Equal("in", await started.Text(Key("user")));
        Assert.NotNull(started.Hosts.Clocks.Warning);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_step_removes_no_receipt_and_dates_none_in_the_future()
    {
        await using var store = await Stores.OpenAsync(RealPostgres.UrlOf(_primary.Address));
        await _primary.AskAsync("INSERT INTO holdfast_receipts SELECT -n, 1, '{0}', now() FROM generate_series(1, 5) n");

        await StepAsync(store);
        Assert.Equal(StoreStatus.Ok, await store.Commit(new Change(ChangeKind.Delete, Key("user"))));
        Assert.Equal(StoreStatus.Ok, (await store.Sweeper.SweepAsync()).Status);

        Assert.Equal("5", await _primary.AskAsync("SELECT count(*) FROM holdfast_receipts WHERE writer BETWEEN -5 AND -1"));
        Assert.Equal(
            "0",
            await _primary.AskAsync(
                "SELECT count(*) FROM holdfast_receipts WHERE written_at BETWEEN now() - interval '1 hour' AND now()"
            )
        );
    }

    private Task StepAsync(PostgresSessionStore store)
    {
        _clock.SetAhead(TimeSpan.FromHours(3));
        return Eventually.TrueAsync(() => store.Hosts.Clock.PrimaryAheadMs > 0, "an outvoted primary");
    }
}
