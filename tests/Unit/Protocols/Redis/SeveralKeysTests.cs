using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>A command reads its keys at one moment. Only a change to the data that the command has used is a conflict.</summary>
public sealed class SeveralKeysTests
{
    private static readonly string s_keys = string.Join(' ', Enumerable.Range(0, 50).Select(number => $"s{number}"));

    private readonly StoreRecorder _recorder = new();

    [Theory]
    [InlineData("MGET", 1)]
    [InlineData("EXISTS", 1)]
    [InlineData("DEL", 2)]
    public async Task A_renewal_by_another_instance_costs_no_second_attempt(string command, int calls)
    {
        await using var server = await EmbeddedServer.StartAsync(recorder: _recorder);
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync([.. s_keys.Split(' ').Select(key => $"SET {key} v")]);
        _recorder.TakeCalls();
        var ttlMs = 3_600_000;
        _recorder.AfterRead = () => _recorder.Store.Renew(EntryCalls.Key("s7"), ++ttlMs);

        var reply = (await client.PipelineAsync($"{command} {s_keys}"))[0];

        Assert.StartsWith(command == "MGET" ? "*50\r\n$1\r\nv" : ":50", reply, StringComparison.Ordinal);
        Assert.Equal(new[] { $"read {s_keys}", $"commit {s_keys}" }[..calls], _recorder.TakeCalls());
    }

    [Theory]
    [InlineData("EXISTS k", false, false)]
    [InlineData("GET k", true, false)]
    [InlineData("TTL k", true, true)]
    [InlineData("APPEND k x", true, true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_transaction_runs_again_only_if_what_it_saw_has_changed(string read, bool afterWrite, bool afterRenewal)
    {
        await using var server = await EmbeddedServer.StartAsync(recorder: _recorder);
        await using var client = await server.ConnectAsync();
        var key = EntryCalls.Key("k");

        Assert.Equal(afterWrite, await RunsAgainAsync(() => _recorder.Store.Commit(EntryCalls.Put(key, "other"))));
        Assert.Equal(afterRenewal, await RunsAgainAsync(() => _recorder.Store.Renew(key, 3_600_000)));
        Assert.True(await RunsAgainAsync(() => _recorder.Store.Commit(new Change(ChangeKind.Delete, key))));

        async Task<bool> RunsAgainAsync(Func<Task> interfere)
        {
            await client.AskAsync("SET", "k", "v");
            _recorder.TakeCalls();
            _recorder.AfterRead = () =>
            {
                _recorder.AfterRead = () => Task.CompletedTask;
                return interfere();
            };
            await client.PipelineAsync("MULTI", read, "SET result 1", "EXEC");
            return _recorder.TakeCalls().Count(call => call.StartsWith("commit", StringComparison.Ordinal)) > 1;
        }
    }

    [Fact]
    public async Task A_script_never_misses_a_key_that_is_renamed_between_its_reads()
    {
        await using var server = await EmbeddedServer.StartAsync(recorder: _recorder);
        await using var client = await server.ConnectAsync();
        await client.AskAsync("SET", "b", "v");
        var (holder, other, moves) = (EntryCalls.Key("b"), EntryCalls.Key("a"), 0);

        // Each read of a single key finds it under the other name.
        _recorder.AfterRead = async () =>
        {
            if (moves++ < 4)
            {
                await _recorder.Store.Commit(EntryCalls.Put(other, "v"), new Change(ChangeKind.Delete, holder));
                (holder, other) = (other, holder);
            }
        };

        Assert.Equal(
            ":1\r\n",
            await client.AskAsync("EVAL", "return redis.call('EXISTS', 'a') + redis.call('EXISTS', 'b')", "0")
        );
    }

    [Fact]
    public async Task Values_beyond_the_budget_are_refused_and_their_memory_is_free_again()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Limits.MaxBufferedBytes = 1024 * 1024);
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync([.. s_keys.Split(' ').Select(key => $"SETRANGE {key} 100000 v")]);

        var replies = await client.PipelineAsync(
            $"MGET {s_keys}",
            $"EXISTS {s_keys}",
            "MGET s1 s2 s3 s4 s5 s6 s7 s8",
            $"DEL {s_keys}"
        );

        Assert.Equal(["-OOM", ":50", "*8", ":50"], replies.Select(reply => reply.Split(' ', '\r')[0]));
    }
}
