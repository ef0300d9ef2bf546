using Holdfast.Engines.Postgres;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>An operator restores a dump into the running server, while users log in and out without a pause.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RestoreTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _end = new();
    private RealPostgres _server = null!;
    private PostgresSessionStore _store = null!;
    private Task _traffic = Task.CompletedTask;

    private string Url => RealPostgres.UrlOf(_server.Address);

    public async ValueTask InitializeAsync()
    {
        _server = await RealPostgres.StartPrimaryAsync();
        _store = await Stores.OpenAsync(Url);
        await _store.Commit(Put(Key("alice"), "in"));
        await Eventually.TrueAsync(() => _store.Hosts.PrimaryAnswer?.Markers?.StampXid is not null, "the stamp");
        _traffic = Task.Run(async () =>
        {
            while (!_end.IsCancellationRequested)
            {
                await _store.Commit(new Change(ChangeKind.Delete, Key("bob")));
                await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System);
            }
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _traffic;
        await _store.DisposeAsync();
        await _server.DisposeAsync();
        _end.Dispose();
    }

    [Theory]
    [InlineData("--clean", "SELECT")]
    [InlineData("--clean --table=holdfast_entries", "SELECT", Traits = [TestRun.Trait, TestRun.Long])]
    [InlineData(
        "--data-only --exclude-table=holdfast_format",
        "TRUNCATE holdfast_receipts, holdfast_entries",
        Traits = [TestRun.Trait, TestRun.Long]
    )]
    [InlineData("--data-only --table=holdfast_entries", "TRUNCATE holdfast_entries", Traits = [TestRun.Trait, TestRun.Long])]
    public async Task A_restore_under_traffic_is_served_by_no_instance_until_it_is_accepted(string dumpOptions, string emptying)
    {
        await _server.RunAsync("pg_dump", [.. dumpOptions.Split(' '), "-f", "dump.sql", Url]);
        await _store.Commit(new Change(ChangeKind.Delete, Key("alice")));

        // The lock comes first, so that the restore cannot deadlock with a writer.
        const string Lock = "LOCK holdfast_receipts, holdfast_entries";
        await _server.RunAsync("psql", "-v", "ON_ERROR_STOP=1", "-1", "-c", Lock, "-c", emptying, "-f", "dump.sql", Url);

        Task<string?> read = _store.Text(Key("alice"));
        await Eventually.TrueAsync(() => _store.Hosts.FindBehind()?.Answer.Markers is { IsDoubted: true }, "a stored doubt");
        await using PostgresSessionStore started = new(
            new() { Url = Url, Timeout = Eventually.Limit },
            TimeProvider.System,
            NullLogger.Instance
        );
        await Eventually.TrueAsync(() => started.Hosts.Read()[0].State == HostState.Behind, "the refusal of a new instance");
        Assert.False(read.IsCompleted);

        Assert.Null(await started.Restored.AcceptAsync(endsSessions: false));

        Assert.Equal(("in", "in"), (await read, await started.Text(Key("alice"))));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_full_vacuum_and_a_restart_are_no_restore()
    {
        await _server.AskAsync("VACUUM (FULL, FREEZE) holdfast_entries, holdfast_receipts");
        var before = _store.Hosts.LastPrimary.Answer!;
        await _server.RestartWithAsync();

        await Eventually.TrueAsync(
            () => _store.Hosts.PrimaryAnswer is { Markers: not null } answer && answer.StartedAt != before.StartedAt,
            "the restarted server"
        );
        Assert.Null(_store.Hosts.Loss);
        Assert.Equal("in", await _store.Text(Key("alice")));
    }
}
