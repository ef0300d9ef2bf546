using Holdfast.Protocols.Scripting;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>A script that only releases a lock runs without Lua. It must answer exactly as it does in Lua.</summary>
public sealed class LockReleaseTests
{
    /// <summary>Changes nothing, but makes a script unknown.</summary>
    private const string Disguise = "do end ";

    private const string Get = "redis.call('get', KEYS[1])";
    private const string Del = "redis.call('del', KEYS[1])";

    [Theory]
    [InlineData($"if {Get} == ARGV[1] then return {Del} else return 0 end")]
    [InlineData("if redis.call(\"GET\",KEYS[1])==ARGV[1] then\r\n\treturn redis.call(\"UNLINK\",KEYS[1]);\r\nend\r\nreturn 0;")]
    [InlineData($"-- the owner's token\nif (ARGV[1] == {Get}) then {Del} return 1 else return -1 end -- done")]
    [InlineData($"if {Get} == ARGV[1] then return {Del} end")]
    [InlineData($"if {Get} == ARGV[1] then {Del} end")]
    [InlineData($"if {Get} == ARGV[1] then {Del} else return 7 end")]
    [InlineData($"if {Get} ~= ARGV[1] then return 0 end return {Del}")]
    [InlineData($"if {Get} ~= ARGV[1] then return 0 else {Del} return 2 end")]
    [InlineData($"local held = {Get} if not held or held ~= ARGV[1] then return 0 end {Del} return 1")]
    [InlineData($"local v = {Get} if v == ARGV[1] then return {Del} elseif v == false then return -1 else return 0 end")]
    [InlineData($"local v = {Get} if v == ARGV[1] then return {Del} elseif v == false then return -1 end")]
    [InlineData($"local v = {Get} if v and v == ARGV[1] then return {Del} end return 0")]
    [InlineData($"return {Get} == ARGV[1] and {Del} or 0")]
    [InlineData("if redis.pcall('get', KEYS[1]) == ARGV[1] then return redis.pcall('del', KEYS[1]) else return 0 end")]
    [InlineData(
        "local count = 0 for i, key in ipairs(KEYS) do if redis.call('get', key) == ARGV[1] then "
            + "redis.pcall('del', key) count = count + 1 end end return count"
    )]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_known_spelling_answers_as_in_Lua(string script)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        string[][] states =
        [
            ["PING"],
            ["SET", "lock", "mine"],
            ["SET", "lock", "other"],
            ["SET", "lock", ""],
            ["SADD", "lock", "mine"],
        ];
        string[][] arguments =
        [
            ["1", "lock", "mine"],
            ["1", "lock", ""],
            ["1", "lock", "mine", "more"],
            ["1", "lock"],
            ["2", "lock", "second", "mine"],
            ["0", "mine"],
        ];

        Assert.NotNull(LockRelease.Recognize(script));
        Assert.Null(LockRelease.Recognize(Disguise + script));
        foreach (var (state, given) in states.SelectMany(state => arguments.Select(given => (state, given))))
        {
            Assert.Equal(await RunAsync(client, state, Disguise + script, given), await RunAsync(client, state, script, given));
        }
    }

    [Theory]
    [InlineData($"if {Get} == ARGV[2] then return {Del} else return 0 end")]
    [InlineData($"if {Get} ~= ARGV[1] then return {Del} else return 0 end")]
    [InlineData($"if {Get} == ARGV[1] then return redis.call('del', KEYS[2]) else return 0 end")]
    [InlineData($"if {Get} == ARGV[1] then return redis.call('del', key) else return 0 end")]
    [InlineData($"if {Get} == ARGV[1] then return redis.call('persist', KEYS[1]) else return 0 end")]
    [InlineData($"if {Get} == ARGV[1] then return {Del} else return 0.5 end")]
    [InlineData($"if {Get} == ARGV[1] then return {Del} else return 1e2 end")]
    [InlineData($"if {Get} == ARGV[1] then {Del} end return 1")]
    [InlineData($"if {Get} == ARGV[1] then {Del} redis.call('publish', 'a', 'b') return 1 else return 0 end")]
    [InlineData($"if {Get} == ARGV[1] then return {Del} else --[[ ]] {Del}\n return 0 end")]
    [InlineData($"local ARGV = {Get} if ARGV == ARGV[1] then return {Del} else return 0 end")]
    [InlineData($"if my{Get} == ARGV[1] then return {Del} else return 0 end")]
    [InlineData($"local myTOKEN = {Get} if myARGV[1] == ARGV[1] then return {Del} else return 0 end")]
    [InlineData($"if READ == TOKEN then return {Del} else return 0 end")]
    public void Any_other_script_is_left_to_Lua(string script) => Assert.Null(LockRelease.Recognize(script));

    [Fact]
    public async Task A_read_only_call_releases_no_lock()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        const string Script = $"if {Get} == ARGV[1] then return {Del} else return 0 end";
        await client.AskAsync("SET", "lock", "mine");

        Assert.Contains("Write commands are not allowed", await client.AskAsync("EVAL_RO", Script, "1", "lock", "mine"));
        Assert.Contains(
            "Write commands are not",
            await client.AskAsync("EVAL", $"#!lua flags=no-writes\n{Script}", "1", "lock", "mine")
        );
        Assert.Equal(":1\r\n", await client.AskAsync("EXISTS", "lock"));
    }

    /// <summary>Returns the reply, without the digest that an error has, and whether the key is left.</summary>
    private static async Task<(string, string)> RunAsync(RedisSocket client, string[] state, string script, string[] arguments)
    {
        await client.AskAsync("DEL", "lock");
        await client.AskAsync(state);
        var reply = await client.AskAsync(["EVAL", script, .. arguments]);
        return (reply.Split(" script: ")[0], await client.AskAsync("EXISTS", "lock"));
    }
}
