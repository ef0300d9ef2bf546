using Holdfast.Protocols.Scripting;
using Xunit;

namespace Holdfast.Tests.Scripting;

public sealed class ScriptCacheTests
{
    [Fact]
    public void A_full_cache_drops_the_script_that_was_not_used_for_the_longest_time()
    {
        ScriptCache cache = new(mostBytes: 5000);
        var code = ScriptCompiler.Compile("", "test", new(TimeProvider.System, () => { }));

        Assert.False(cache.Add(new("a", code, 0, null)));
        Assert.False(cache.Add(new("b", code, 0, null)));
        Assert.NotNull(cache.Find("A"));
        Assert.True(cache.Add(new("c", code, 0, null)));

        Assert.Equal(("a", null, "c"), (cache.Find("a")?.Digest, cache.Find("b")?.Digest, cache.Find("c")?.Digest));
    }
}
