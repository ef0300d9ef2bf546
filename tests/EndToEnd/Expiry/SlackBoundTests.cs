using Holdfast.Acceptance.Postgres;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Backup;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Acceptance.Expiry;

/// <summary>A key never expires before Redis would expire it, and at most one slack later. The stores have the test's clock.</summary>
public sealed class SlackBoundTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncDisposable
{
    private const int SlackSeconds = 120;

    private readonly FakeTimeProvider _time = new(
        DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds())
    );
    private readonly List<InProcessInstance> _instances = [];
    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { MaxConnectionsPerServer = 1 });
    private string? _url;
    private int _crashes;

    private EmbeddedStoreOptions Embedded =>
        new()
        {
            Path = _folder.Combine($"data-{_crashes}"),
            MinFreeBytes = 0,
            Durability = Durability.Relaxed,
        };

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _http.Dispose();
        _folder.Dispose();
    }

    /// <summary>Sa-Token saves in this way. Its absolute lifetime must end.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(1_002)]
    [InlineData(7_002)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_PostgreSQL_a_TTL_that_is_written_back_with_each_save_gains_one_slack_at_most(int pauseMs)
    {
        const int Saves = 150;
        await RestartOnPostgresAsync();
        await AskAsync("SETEX k 1800 v");
        await AskAsync("EXPIRE k 1800");

        for (var save = 0; save < Saves; save++)
        {
            var turn = save / 7;
            await AskAsync($"SETEX k {await AskAsync("TTL k", turn)} v{save / 3}", turn);
            _time.Advance(TimeSpan.FromMilliseconds(pauseMs));
        }

        // Redis rounds each TTL to seconds, and so forgets the last two milliseconds of each pause.
        Assert.InRange(await TtlAsync() - (1_800 - (Saves * (pauseMs / 1000))), 1, SlackSeconds);
    }

    /// <summary>Such a save can arrive before its instance knows that no move is under way. It takes several starts to meet that.</summary>
    [Fact]
    public async Task On_PostgreSQL_the_first_save_after_a_start_lets_no_key_get_slack_again()
    {
        await RestartOnPostgresAsync();
        await AskAsync("SETEX k 1800 a");
        await AskAsync("EXPIRE k 1800");
        await AskAsync($"EXPIRE k {await TtlAsync()}");

        for (var start = 0; start < TestRun.Count(3, 15, 50); start++)
        {
            await RestartOnPostgresAsync();
            await AskAsync($"SETEX k 1800 v{start}", turn: 1);
            await AskAsync("EXPIRE k 1800", turn: 1);

            Assert.Equal(1_800, await TtlAsync());
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_the_embedded_store_only_the_first_crash_adds_to_a_TTL_that_is_written_back()
    {
        await StartEmbeddedAsync();
        await AskAsync("SETEX k 1800 v");

        for (var crash = 0; crash < 3; crash++)
        {
            await AskAsync($"SETEX k {await AskAsync("TTL k")} v{crash}");
            await AskAsync($"EXPIRE k {await AskAsync("TTL k")}");
            await CrashAsync();
        }

        Assert.Equal(1_980, await TtlAsync());
    }

    [Fact]
    public async Task After_a_crash_the_usual_renewals_of_the_embedded_store_need_no_write_again()
    {
        await StartEmbeddedAsync();
        await AskAsync("SETEX k 1800 v");
        await AskAsync("EXPIRE k 1800");
        await CrashAsync();
        Assert.Equal(1_980, await TtlAsync());

        _time.Advance(TimeSpan.FromSeconds(10));
        await AskAsync("EXPIRE k 1800");
        _time.Advance(TimeSpan.FromSeconds(10));
        await AskAsync("EXPIRE k 1800");
        _time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(1_790, await TtlAsync());
        await CrashAsync();
        Assert.Equal(1_960, await TtlAsync()); // the disk has only the first of the two renewals
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Random_commands_on_two_instances_of_PostgreSQL_keep_both_bounds()
    {
        await RestartOnPostgresAsync();

        await RunLivesAsync(TestRun.Count(20, 300, 5_000), seed => new(seed, _time, _instances, _http)
            {
                MaxSlackMs = SlackSeconds * 1000,
                RestartAsync = RestartOnPostgresAsync,
                Restarts = 0.002,
                KeepsReadings = true,
            });
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Random_commands_and_crashes_on_the_embedded_store_keep_both_bounds()
    {
        await StartEmbeddedAsync();

        await RunLivesAsync(TestRun.Count(12, 100, 2_000), seed => new(seed, _time, _instances, _http)
            {
                ToleranceMs = 2_000,
                RestartAsync = CrashAsync,
                Restarts = 0.12,
            });
    }

    private static async Task RunLivesAsync(int count, Func<int, ExpiryModel> create)
    {
        var withSlack = 0;
        for (var life = 0; life < count; life++)
        {
            var model = create(TestRun.Seed + life);
            await model.RunAsync();
            withSlack += model.HasWrittenBackSlack ? 1 : 0;
        }

        Assert.InRange(withSlack, count / 3, count);
    }

    private async Task<string> AskAsync(string command, int turn = 0)
    {
        var reply = await _instances[turn % _instances.Count].Redis.AskAsync(command.Split(' '));
        Assert.False(reply.StartsWith('-'), reply);
        return reply[1..^2];
    }

    private async Task<int> TtlAsync() => int.Parse(await AskAsync("TTL k"), System.Globalization.CultureInfo.InvariantCulture);

    private async Task RestartOnPostgresAsync()
    {
        await StopAsync();
        _url ??= (await postgres.NewSchemaAsync()).Url;
        while (_instances.Count < 2)
        {
            var store = await Stores.OpenAsync(_url, _time, change: options =>
                options.RenewalSlack = TimeSpan.FromSeconds(SlackSeconds)
            );
            _instances.Add(await InProcessInstance.StartAsync(store));
        }
    }

    private async Task StartEmbeddedAsync() =>
        _instances.Add(
            await InProcessInstance.StartAsync(
                EmbeddedSessionStore.Open(Embedded, _time, NullLogger<EmbeddedSessionStore>.Instance)
            )
        );

    /// <summary>A backup has what a crash would leave on the disk.</summary>
    private async Task CrashAsync()
    {
        var (backup, data) = (_folder.Combine("backup"), Embedded.Path);
        await ((EmbeddedSessionStore)_instances[0].Store).BackupAsync(backup, _ => { }, CancellationToken.None);
        await StopAsync();
        _crashes++;
        await StoreBackup.RestoreAsync(backup, Embedded, CancellationToken.None);
        Directory.Delete(backup, recursive: true);
        Directory.Delete(data, recursive: true);
        await StartEmbeddedAsync();
    }

    private async Task StopAsync()
    {
        foreach (var instance in _instances)
        {
            await instance.DisposeAsync();
        }

        _instances.Clear();
    }
}
