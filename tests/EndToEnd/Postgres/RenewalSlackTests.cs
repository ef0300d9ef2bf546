using System.Globalization;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>The TTL is ten hours, and the slack half an hour.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RenewalSlackTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncLifetime
{
    private HoldfastProcess _holdfast = null!;
    private RedisSocket _client = null!;
    private string _table = "";

    public async ValueTask InitializeAsync()
    {
        var (url, schema) = await postgres.NewSchemaAsync();
        _table = $"{schema}.holdfast_entries";
        _holdfast = await HoldfastProcess.StartOnPostgresAsync(
            url,
            HoldfastProcess.LongPostgresTimeout,
            ("HOLDFAST__SESSIONS__RENEWAL_SLACK", "30m"),
            ("HOLDFAST__SESSIONS__FRAMEWORKS", "spring")
        );
        _client = await RedisSocket.ConnectAsync(_holdfast.Redis!);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _holdfast.DisposeAsync();
    }

    [Fact]
    public async Task Only_the_first_renewal_writes_its_row()
    {
        foreach (
            var renewal in (string[])
                ["EXPIRE k 36000", "PEXPIRE k 36000000", "GETEX k EX 36000", "SETEX k 36000 v", "SET k v XX EX 36000"]
        )
        {
            await AssertTtlAsync(37_800, "DEL k", "SETEX k 36000 v", renewal);
            var writer = await AskRowAsync($"SELECT xmin::text FROM {_table}");

            await AssertTtlAsync(37_800, "GET k", renewal, renewal);

            Assert.Equal(writer, await AskRowAsync($"SELECT xmin::text FROM {_table}"));
        }
    }

    [Fact]
    public async Task Only_the_first_absolute_time_of_a_named_Spring_writes_its_row()
    {
        const string Key = "spring:session:sessions:0b6f3a52-7c1e-4d0a-9f43-5a8e2d6c1b79";
        var endMs = TimeProvider.System.GetUtcNow().AddHours(10).ToUnixTimeMilliseconds();
        await _client.AskAsync("HMSET", Key, "lastAccessedTime", "0");
        await _client.AskAsync("PEXPIREAT", Key, $"{endMs}");
        await _client.AskAsync("HMSET", Key, "lastAccessedTime", "1");
        var writer = await AskRowAsync($"SELECT xmin::text FROM {_table}");

        Assert.Equal(":1\r\n", await _client.AskAsync("PEXPIREAT", Key, $"{endMs + 60_000}"));

        Assert.Equal(writer, await AskRowAsync($"SELECT xmin::text FROM {_table}"));
        Assert.Equal($":{endMs + 1_798_000}\r\n", await _client.AskAsync("PEXPIRETIME", Key));
        foreach (var uncoveredMs in (long[])[endMs + 3_600_000, endMs - 3_600_000])
        {
            await _client.AskAsync("PEXPIREAT", Key, $"{uncoveredMs}");
            Assert.Equal($":{uncoveredMs + 1_798_000}\r\n", await _client.AskAsync("PEXPIRETIME", Key));
        }
    }

    [Fact]
    public async Task A_TTL_of_Spring_that_is_written_back_as_a_time_gets_no_second_slack()
    {
        const string Key = "spring:session:sessions:5d1c0e7a-92b4-4f6e-8a37-c4e9b0d2f815";
        var endMs = TimeProvider.System.GetUtcNow().AddHours(10).ToUnixTimeMilliseconds();
        await _client.AskAsync("HMSET", Key, "lastAccessedTime", "0");
        await _client.AskAsync("PEXPIREAT", Key, $"{endMs}");

        // The client needs a moment between its read and its write, and may round the TTL.
        var writtenBackMs = endMs + 1_798_000;
        foreach (var errorMs in (long[])[5, 5, -400, 20_000, 5])
        {
            await _client.AskAsync("PEXPIREAT", Key, $"{writtenBackMs += errorMs}");

            Assert.Equal($":{writtenBackMs}\r\n", await _client.AskAsync("PEXPIRETIME", Key));
        }
    }

    [Fact]
    public async Task The_key_that_announces_the_expiry_of_an_indexed_Spring_gets_no_slack()
    {
        const string Timer = "spring:session:sessions:expires:5d1c0e7a-92b4-4f6e-8a37-c4e9b0d2f815";
        string[] page = [$"APPEND {Timer} ", $"PEXPIRE {Timer} 36000000"];

        await AssertTtlAsync(36_000, [.. page, .. page, $"RENAME {Timer} k"]);
    }

    [Fact]
    public async Task The_latest_possible_time_of_Spring_does_not_overflow_with_its_slack()
    {
        const string Key = "spring:session:sessions:5d1c0e7a-92b4-4f6e-8a37-c4e9b0d2f815";
        await _client.AskAsync("HMSET", Key, "lastAccessedTime", "0");

        await _client.AskAsync("PEXPIREAT", Key, $"{long.MaxValue - 1}");

        Assert.Equal($":{long.MaxValue}\r\n", await _client.AskAsync("PEXPIRETIME", Key));
    }

    [Fact]
    public async Task Over_HTTP_a_renewal_and_a_save_of_the_same_bytes_get_the_slack()
    {
        using HttpClient http = new() { BaseAddress = _holdfast.Sessions };
        http.DefaultRequestHeaders.Add("Holdfast-TTL", "36000");
        foreach (var method in (HttpMethod[])[HttpMethod.Get, HttpMethod.Post])
        {
            await AssertTtlAsync(36_000, "DEL k", "SETEX k 36000 v");
            using HttpRequestMessage request = new(method, "k")
            {
                Content = method == HttpMethod.Post ? new StringContent("v") : null,
            };

            using var response = await http.SendAsync(request, TestContext.Current.CancellationToken);

            response.EnsureSuccessStatusCode();
            await Eventually.TrueAsync(
                async () => (await _client.AskAsync("TTL", "k")).StartsWith(":37", StringComparison.Ordinal),
                "the slack"
            );
        }
    }

    [Fact]
    public async Task New_values_shorter_ttls_absolute_times_and_locks_stay_exact()
    {
        await AssertTtlAsync(36_000, "SET k v", "EXPIRE k 36000");
        await AssertTtlAsync(36_000, "EXPIRE k 36001", "SETEX k 36000 w");
        await AssertTtlAsync(9_000, "EXPIRE k 9000");
        await AssertTtlAsync(9_900, "EXPIRE k 9000");
        await AssertTtlAsync(20_000, $"EXPIREAT k {TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 20_000}");
        await AssertTtlAsync(20_000, "SET k w KEEPTTL");
        await AssertTtlAsync(25_000, "EXPIRE k 25000 GT");
        await AssertTtlAsync(30_000, "DEL k", "SET k token NX EX 30000");
        await AssertTtlAsync(
            36_000,
            "EVAL return(redis.call('GET',KEYS[1])==ARGV[1])and(redis.call('EXPIRE',KEYS[1],36000)) 1 k token"
        );
    }

    [Theory]
    [InlineData("'EXPIRE',KEYS[1],36000")]
    [InlineData("'GETEX',KEYS[1],'EX',36000")]
    [InlineData("'SETEX',KEYS[1],36000,'v'")]
    public async Task A_script_stays_exact(string command)
    {
        var script = $"EVAL return(redis.call({command})) 1 k";

        await AssertTtlAsync(36_000, "SETEX k 36000 v", script);
        await AssertTtlAsync(37_800, "EXPIRE k 36000");
        await AssertTtlAsync(36_000, "MULTI", script, "EXEC");
    }

    [Fact]
    public async Task A_key_keeps_its_slack_through_new_values_and_a_new_name()
    {
        await AssertTtlAsync(37_800, "SETEX old 36000 v", "EXPIRE old 36000", "APPEND old w", "RENAME old k");
        var writer = await AskRowAsync($"SELECT xmin::text FROM {_table}");
        await AssertTtlAsync(37_800, "EXPIRE k 36000");
        Assert.Equal(writer, await AskRowAsync($"SELECT xmin::text FROM {_table}"));

        await AssertTtlAsync(36_000, "SETEX k 36000 new");
        await AssertTtlAsync(37_800, "EXPIRE k 36000");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100_000)]
    public async Task A_key_that_had_slack_gets_none_after_another_TTL_until_it_is_deleted(int valueBytes)
    {
        var save = $"SETEX k 36000 {new string('v', valueBytes)}";
        await AssertTtlAsync(37_800, save, "EXPIRE k 36000");

        await AssertTtlAsync(37_800, "EXPIRE k 37800", "EXPIRE k 37800");
        await AssertTtlAsync(36_000, "SET k other", save, save, "EXPIRE k 36000");

        await AssertTtlAsync(37_800, "DEL k", save, save);
    }

    [Fact]
    public async Task The_stored_row_decides_and_not_the_copy_of_the_last_read()
    {
        await AssertTtlAsync(37_800, "SETEX k 36000 v", "EXPIRE k 36000");
        await AskRowAsync($"UPDATE {_table} SET ends_at_ms = ends_at_ms - 9000000");
        await AssertTtlAsync(37_800, "SETEX k 36000 v");

        await AskRowAsync($"UPDATE {_table} SET entry = ''");
        Assert.Equal("+OK\r\n", await _client.AskAsync("SETEX", "k", "36000", "v"));
        await AssertTtlAsync(37_800, "EXPIRE k 36000");

        await AskRowAsync($"DELETE FROM {_table}");
        Assert.Equal(":0\r\n", await _client.AskAsync("EXPIRE", "k", "36000"));
    }

    private async Task<string?> AskRowAsync(string sql) =>
        await (await postgres.ServerAsync()).AskAsync($"{sql} WHERE get_byte(key, 0) = 0");

    private async Task AssertTtlAsync(int seconds, params string[] commands)
    {
        foreach (var command in commands)
        {
            Assert.DoesNotMatch("^-", await _client.AskAsync(command.Split(' ')));
        }

        Assert.InRange(
            int.Parse((await _client.AskAsync("TTL", "k"))[1..], CultureInfo.InvariantCulture),
            seconds - 600,
            seconds + 1
        );
    }
}
