using Holdfast.Configuration;
using Holdfast.Storage.Systems;
using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class MemoryDefaultsTests
{
    [Theory]
    [InlineData(128, 2, 6, 1)]
    [InlineData(256, 6, 18, 4)]
    [InlineData(512, 14, 43, 8)]
    [InlineData(2048, 64, 192, 8)]
    [InlineData(1024 * 1024, 64, 192, 8)]
    public void The_defaults_follow_the_limit_and_cause_no_warning(long limit, long cache, long buffers, int value)
    {
        HoldfastOptions options = new();

        MemoryDefaults.Apply(options, [], Under(limit));

        Assert.Equal((cache << 20, buffers << 20), (options.Storage.Embedded.CacheBytes, options.Limits.MaxBufferedBytes));
        Assert.Equal(value << 20, options.Redis.MaxValueBytes);
        Assert.Null(MemoryDefaults.FindWarning(options, Under(limit)));
    }

    [Fact]
    public void A_configured_cache_stays_and_is_named_if_it_does_not_fit()
    {
        HoldfastOptions options = new();

        MemoryDefaults.Apply(options, new() { ["storage.embedded.cache_bytes"] = new("file", 1, IsExplicit: true) }, Under(128));

        Assert.Equal(64 << 20, options.Storage.Embedded.CacheBytes);
        Assert.Matches("cache_bytes.* 70 MiB.* 48 MiB", MemoryDefaults.FindWarning(options, Under(128)));
    }

    [Fact]
    public void A_limit_that_is_too_small_is_named_with_the_smallest_one() =>
        Assert.Matches("only 64 MiB.*raise it to 128 MiB", MemoryDefaults.FindWarning(new(), Under(64)));

    private static MemoryBudget Under(long mebibytes) => new((mebibytes << 20) / 4 * 3);
}
