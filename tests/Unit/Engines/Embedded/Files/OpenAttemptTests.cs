using Holdfast.Engines.Embedded.Files;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

public sealed class OpenAttemptTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_new_table_files_that_no_manifest_names_are_removed()
    {
        await using (EmbeddedSessionStore store = _folder.Open())
        {
            await store.Set("key", "value");
        }

        OpenAttempt recorded = new(_folder.Database);
        await _folder.Open().DisposeAsync(); // writes the log to a table file
        recorded.RemoveLeftovers();

        OpenAttempt failed = new(_folder.Database);
        string leftover = Path.Combine(_folder.Database, "000999.sst");
        File.WriteAllText(leftover, "half");
        failed.RemoveLeftovers();

        Assert.False(File.Exists(leftover));
        await using EmbeddedSessionStore reopened = _folder.Open();
        Assert.Equal("value", await reopened.Get("key"));
    }
}
