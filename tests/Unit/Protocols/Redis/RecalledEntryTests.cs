using Holdfast.Storage;
using Xunit;

namespace Holdfast.Tests.Redis;

public sealed class RecalledEntryTests
{
    private readonly StoreRecorder _recorder = new();

    [Theory]
    [InlineData("HSET k g 2", "commit k")]
    [InlineData("EXPIRE k 36000", "commit k")]
    [InlineData("HSETNX k f 2", "read k")]
    [InlineData("HGETALL k", "read k")]
    public async Task With_a_current_copy_a_command_calls_the_store_once(string command, string call)
    {
        await using var server = await EmbeddedServer.StartAsync(recorder: _recorder);
        await using var client = await server.ConnectAsync();
        await client.TellAsync("HSET k f 1");
        await CopyAsync();
        _recorder.TakeCalls();

        Assert.DoesNotMatch("^-", await client.AskAsync(command.Split(' ')));

        Assert.Equal([call], _recorder.TakeCalls());
    }

    [Theory]
    [InlineData("SET k 1", "DEL k", "EXPIRE k 36000", ":0")]
    [InlineData("SET k 1", "DEL k", "SETNX k 2", ":1")]
    [InlineData("SET k 1", "DEL k", "SADD k a", ":1")]
    [InlineData("SET k 1", "DEL k", "EVAL return(redis.call('GETEX','k','EX',36000)or(0)) 1 k", ":0")]
    [InlineData("SET k 1", "SET k 5", "INCR k", ":6")]
    [InlineData("SET k 1", "EXPIRE k 36000", "PERSIST k", ":1")]
    [InlineData("SADD k a", "SADD k b", "SREM k b", ":1")]
    [InlineData("SETRANGE k 8388607 x", "DEL k", "APPEND k x", ":1")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task No_reply_comes_from_an_outdated_copy(string copied, string since, string command, string reply)
    {
        await using var server = await EmbeddedServer.StartAsync(recorder: _recorder);
        await using var client = await server.ConnectAsync();
        Assert.DoesNotMatch("^-", await client.AskAsync(copied.Split(' ')));
        await CopyAsync();
        await client.TellAsync(since);

        Assert.Equal([reply], await client.PipelineAsync(command));
    }

    [Fact]
    public async Task An_outdated_root_is_a_conflict_and_no_damage()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Redis.PageBytes = 32, recorder: _recorder);
        await using var client = await server.ConnectAsync();
        await client.AskAsync(["RPUSH", "k", .. Enumerable.Repeat("item", 200)]);
        await CopyAsync();
        await client.TellAsync("LTRIM k 0 99");

        Assert.Equal([":101"], await client.PipelineAsync("RPUSH k last"));
    }

    private async Task CopyAsync()
    {
        SessionKey key = new("k"u8.ToArray());
        var entry = (await _recorder.Store.ReadAsync(key, CancellationToken.None)).Entry!.Value;
        using var value = entry.Value;
        _recorder.Copies[key] = new BytesValue(entry.Kind, value.ToMemory().ToArray(), entry.EndsAtMs, entry.Version, 0).Entry;
    }
}
