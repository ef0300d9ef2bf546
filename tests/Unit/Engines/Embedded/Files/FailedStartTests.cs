using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>A start that fails leaves nothing open, so the next one succeeds.</summary>
public sealed class FailedStartTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("FORMAT.tmp", true)]
    [InlineData("CREATING", false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_start_that_fails_after_the_database_was_opened_closes_it(string blocked, bool isNew)
    {
        if (isNew)
        {
            Directory.CreateDirectory(_folder.Data);
            File.WriteAllText(Path.Combine(_folder.Data, "CREATING"), "");
        }
        else
        {
            await using EmbeddedSessionStore first = _folder.Open();
            await first.Set("key0", "value");
        }

        string path = Path.Combine(_folder.Data, blocked);
        Directory.CreateDirectory(path); // cannot be written or deleted as a file
        Assert.Throws<StoreOpenException>(() => _folder.Open());
        Directory.Delete(path);

        await using EmbeddedSessionStore store = _folder.Open();

        Assert.Equal(isNew ? null : "value", await store.Get("key0"));
    }

    [Fact]
    public async Task A_start_that_fails_for_want_of_metrics_closes_the_database()
    {
        Assert.Throws<InvalidDataException>(() => EmbeddedSessionStore.Open(
            _folder.Options, TimeProvider.System, NullLogger<EmbeddedSessionStore>.Instance, new NoMeters()));

        await using EmbeddedSessionStore store = _folder.Open();

        Assert.Null(await store.Get("key0"));
    }

    private sealed class NoMeters : IMeterFactory
    {
        public Meter Create(MeterOptions options) => throw new InvalidDataException("no meters");

        public void Dispose()
        {
        }
    }
}
