using System.Text.Json;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Admin;

public sealed class MemoryFolderTests
{
    [Fact]
    public async Task A_data_folder_on_a_tmpfs_is_degraded_because_a_restart_ends_all_sessions()
    {
        Assert.SkipUnless(File.ReadAllText("/proc/mounts").Contains(" /dev/shm tmpfs ", StringComparison.Ordinal), "No tmpfs.");
        var folder = Directory.CreateDirectory($"/dev/shm/holdfast-test-{Environment.ProcessId}");
        try
        {
            await using var server = await EmbeddedServer.StartAsync(options => options.Storage.Embedded.Path = folder.FullName);

            var status = JsonElement.Parse(await server.ReadStatusAsync());

            Assert.Equal("degraded", status.GetProperty("health").GetString(), ignoreCase: true);
            Assert.Contains("ends all sessions", status.GetProperty("summary").GetString(), StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
