using Holdfast.Operations;
using Holdfast.Protocols.Scripting;
using Lua;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Scripting;

/// <summary>Every script runs within <c>pcall</c>, which must not catch a limit.</summary>
public sealed class ScriptLimitTests : IScriptHost
{
    private static readonly ScriptThreads s_threads = new(TimeProvider.System);

    [Theory]
    [InlineData("while true do end")]
    [InlineData("while true do pcall(function() while true do end end) end")]
    [InlineData("xpcall(error, function() while true do end end)")]
    [InlineData("while true do redis.pcall('ping') end")]
    [InlineData("string.find(('a'):rep(40), ('a*'):rep(40) .. 'b')")]
    [InlineData("string.gsub(('a'):rep(40), ('a-'):rep(40) .. 'b', '')")]
    [InlineData("string.find(('('):rep(1e5), '%b()')")]
    [InlineData("string.find(('a'):rep(1e6), ('a'):rep(1e5) .. 'ba', 1, true)")]
    [InlineData("table.insert({}, -2^31, 1)")]
    [InlineData("table.sort({('a'):rep(5000):byte(1, -1)}, rawequal)")]
    [InlineData("local t = {} for i = 1, 60 do t = {t, t} end cjson.encode(t)")]
    [InlineData("local t = {} for i = 1, 15 do t = {t, t, t, t, t, t} end cmsgpack.pack(t)")]
    public async Task A_script_ends_at_the_limit_on_time(string script)
    {
        FakeTimeProvider time = new() { AutoAdvanceAmount = TimeSpan.FromMilliseconds(20) };

        Assert.Equal(ScriptLimits.TooSlow().Message, await LimitOfAsync(script, time));
    }

    /// <summary>The clock moves only when it is read, so a conversion that nobody counts would never end the script.</summary>
    [Theory]
    [InlineData("local n = s + 1")]
    [InlineData("local n = -s")]
    [InlineData("for i = 1, s, s do break end")]
    public async Task The_conversion_of_a_long_string_counts_towards_the_time(string statement)
    {
        FakeTimeProvider time = new() { AutoAdvanceAmount = TimeSpan.FromMilliseconds(100) };

        var script = $"local s = ('1'):rep(5000) {string.Join(' ', Enumerable.Repeat($"do {statement} end", 25))}";

        Assert.Equal(ScriptLimits.TooSlow().Message, await LimitOfAsync(script, time));
    }

    [Theory]
    [InlineData("string.rep('x', 2^40)")]
    [InlineData("s = s .. s .. s .. s .. s .. s .. s .. s .. s .. s")]
    [InlineData("while true do s = s .. s end")]
    [InlineData("table.concat({1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, s)")]
    [InlineData("string.format(('%s'):rep(9), s, s, s, s, s, s, s, s, s)")]
    [InlineData("string.gsub('123456789', '.', {s, ['1'] = s, ['2'] = s, ['3'] = s, ['4'] = s, ['5'] = s, ['6'] = s})")]
    [InlineData("local t = {} for i = 1, 1e9 do t[i] = {1, 2, 3, 4, 5, 6, 7, 8} end")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_script_ends_at_the_limit_on_memory(string script) =>
        Assert.Equal(
            ScriptLimits.TooLarge().Message,
            await LimitOfAsync($"local s = ('x'):rep(1e7) {script}", new FakeTimeProvider())
        );

    [Theory]
    [InlineData("local function f() return 1 + f() end f()")]
    [InlineData("local function f() pcall(f) end f()")]
    [InlineData("local function f() string.gsub('a', 'a', f) end f()")]
    [InlineData("local t = {} setmetatable(t, {__index = function() string.gsub('a', 'a', t) end}).x = t.y")]
    [InlineData("local t = setmetatable({}, {__concat = function(a, b) return a .. b end}) return t .. t")]
    [InlineData("local t = setmetatable({}, {__tostring = tostring}) return tostring(t)")]
    [InlineData("string.find(('a'):rep(1e5), ('a?'):rep(1e5))")]
    [InlineData("cmsgpack.unpack(('\\145'):rep(1e6))")]
    public async Task A_script_ends_at_the_limit_on_depth(string script) =>
        Assert.Equal(ScriptLimits.TooDeep().Message, await LimitOfAsync(script, new FakeTimeProvider()));

    [Theory]
    [InlineData("(")]
    [InlineData("x={")]
    [InlineData("do ")]
    [InlineData("function a() ")]
    public void A_deeply_nested_text_is_an_error(string part) =>
        Assert.Throws<ScriptError>(() =>
            ScriptCompiler.Compile(string.Concat(Enumerable.Repeat(part, 9000)), "test", new(TimeProvider.System, () => { }))
        );

    LuaValue IScriptHost.Call(ReadOnlyMemory<byte>[] command, ScriptRun run) => true;

    void IScriptHost.ReportDroppedLog() => Assert.Fail("No script logs.");

    private async Task<string> LimitOfAsync(string script, TimeProvider time)
    {
        var running = s_threads.RunAsync(_ =>
        {
            ScriptMeter meter = new(time, () => { });
            return new ScriptRun(this, meter, new(), new()).Run(
                ScriptCompiler.Compile($"pcall(function() {script} end)", "test", meter)
            );
        });
        return (await Assert.ThrowsAsync<OperationException>(() => running.WithinLimitAsync())).Message;
    }
}
