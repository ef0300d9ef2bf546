using System.Globalization;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>
/// A store that cannot be opened though nothing is wrong with it: the program says what is, calls nothing damaged, ends with exit
/// code 1, and opens it with all that was in it once the machine allows it.
/// </summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class UnusableDiskTests : IDisposable
{
    private const int Sessions = 200;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-unusable-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_disk_that_is_full_or_read_only()
    {
        LoopMount.SkipUnlessPossible();
        using LoopMount disk = LoopMount.Make(_folder.FullName, mebibytes: 128);
        string data = Path.Combine(disk.Folder, "data");
        string ballast = disk.Fill();
        await AssertRefusedAsync(data, "full: make room");

        File.Delete(ballast);
        await FillAsync(data);
        disk.MakeReadOnly(true);
        await AssertRefusedAsync(data, "read-only");

        disk.MakeReadOnly(false);
        using (LoopMount.BindReadOnly(Path.Combine(data, "sessions")))
        {
            await AssertRefusedAsync(data, "read-only");
        }

        // A full disk keeps nobody from a session that is there, however often the store is opened.
        disk.Fill();
        await AssertAllThereAsync(data);
        disk.Fill("more");
        await AssertAllThereAsync(data);
    }

    [Fact]
    public async Task Too_few_open_files()
    {
        ForeignProgram.Require(File.Exists("/usr/bin/prlimit"), "needs prlimit");
        string data = Path.Combine(_folder.FullName, "data");
        await FillAsync(data);
        int enough;
        await using (HoldfastProcess server = await HoldfastProcess.StartAsync(data))
        {
            enough = Directory.GetFiles($"/proc/{server.Id}/fd").Length;
        }

        // Each limit makes a different step of the start fail. No error message may say that the data is damaged.
        int told = 0;
        for (int files = enough; files > enough - 24; files--)
        {
            string limit = files.ToString(CultureInfo.InvariantCulture);
            (int ExitCode, string Output)? refusal =
                await HoldfastProcess.RefuseAsync(data, "/usr/bin/prlimit", $"--nofile={limit}:{limit}", "--core=0");
            if (refusal is { } ended)
            {
                Assert.DoesNotContain("damaged", ended.Output, StringComparison.Ordinal);
                Assert.DoesNotContain("missing", ended.Output, StringComparison.Ordinal);
                told += ended.ExitCode == 1 && ended.Output.Contains("LimitNOFILE", StringComparison.Ordinal) ? 1 : 0;
            }
        }

        Assert.True(told > 0, "no limit stopped the store from opening");
        await AssertAllThereAsync(data);
    }

    private static async Task AssertRefusedAsync(string data, string reason)
    {
        (int ExitCode, string Output)? refusal = await HoldfastProcess.RefuseAsync(data);

        Assert.NotNull(refusal);
        Assert.True(refusal.Value.ExitCode == 1, $"exit code {refusal.Value.ExitCode}: {refusal.Value.Output}");
        Assert.Contains(data, refusal.Value.Output, StringComparison.Ordinal);
        Assert.Contains(reason, refusal.Value.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("damaged", refusal.Value.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("missing", refusal.Value.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", refusal.Value.Output, StringComparison.Ordinal);
    }

    private static async Task FillAsync(string data)
    {
        await using HoldfastProcess server = await HoldfastProcess.StartAsync(data);
        using HttpClient http = new();
        for (int i = 0; i < Sessions; i++)
        {
            using HttpResponseMessage stored = await http.PostAsync(new Uri(server.Sessions, $"key{i}"), new ByteArrayContent(Value(i)));
            Assert.Equal(201, (int)stored.StatusCode);
        }

        await LeaveAsync(server);
    }

    private static async Task AssertAllThereAsync(string data)
    {
        await using HoldfastProcess server = await HoldfastProcess.StartAsync(data);
        using HttpClient http = new();
        for (int i = 0; i < Sessions; i++)
        {
            Assert.Equal(Value(i), await http.GetByteArrayAsync(new Uri(server.Sessions, $"key{i}")));
        }

        await LeaveAsync(server);
    }

    private static async Task LeaveAsync(HoldfastProcess server)
    {
        server.Signal(HoldfastProcess.SigTerm);
        await server.WaitForExitAsync();
        Assert.Equal(0, server.ExitCode);
    }

    private static byte[] Value(int i)
    {
        byte[] bytes = new byte[2_000];
        new Random(i).NextBytes(bytes);
        return bytes;
    }
}
