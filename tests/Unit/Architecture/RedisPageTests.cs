using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>docs/connect/frameworks.md quotes applications that other tests run.</summary>
public sealed class RedisPageTests
{
    [Theory]
    [InlineData("error_handler: ->(exception:, **) { raise exception })")]
    [InlineData("config.session_store :cache_store, cache: sessions, expire_after: 14.days")]
    public void The_guard_for_Rails_is_part_of_its_applications(string code)
    {
        string[] files =
        [
            "docs/connect/frameworks.md",
            "tests/EndToEnd/Programs/Applications/rails.rb",
            "tests/EndToEnd/GameDay/Applications/rails.rb",
        ];

        Assert.All(files, file => Assert.Contains(code, SourceTree.Read(file), StringComparison.Ordinal));
    }
}
