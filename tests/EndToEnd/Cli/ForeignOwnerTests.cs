using System.Diagnostics;
using System.Net;
using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>
/// A store that belongs to another user, as after a restore by root: it is not called damaged, incomplete or foreign, and opens with
/// all that is in it once its owner is put right.
/// </summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ForeignOwnerTests : IDisposable
{
    private const UnixFileMode Everything = (UnixFileMode)0x1FF;

    // Root may open anything, so that for root the program runs as somebody else.
    private static readonly string[] s_runner =
        Environment.UserName == "root" ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] : [];

    private readonly TemporaryFolder _folder = new();

    private string Data => _folder.Combine("holdfast-data");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Files_that_may_not_be_opened_are_not_called_damaged()
    {
        await PrepareAsync();
        await ServeAsync(async main =>
        {
            using HttpClient client = new();
            using var stored = await client.PostAsync(new Uri(main, "/sessions/v1/key"), new ByteArrayContent([7]));
            Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
        });
        string[] paths = ["", "journal/0.log", "journal/1.log", "journal", "FORMAT", "LOCK", "sessions", "sessions/CURRENT", "sessions/MANIFEST-*"];
        foreach (var what in paths.Take(TestRun.Count(2, whenLong: paths.Length)))
        {
            var path = Find(what);
            var mode = Mode(path, UnixFileMode.None);
            await AssertRefusedAsync(Data);
            Mode(path, mode);
        }

        await ServeAsync(async main =>
        {
            using HttpClient client = new();
            Assert.Equal([7], await client.GetByteArrayAsync(new Uri(main, "/sessions/v1/key")));
        });
    }

    [Fact]
    public async Task A_folder_that_may_not_be_made_is_named()
    {
        await PrepareAsync();
        Mode(_folder.Path, (UnixFileMode)0x16D); // r-xr-xr-x

        await AssertRefusedAsync(Data);

        Mode(_folder.Path, Everything);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task Sessions_that_every_account_can_read_are_not_served_until_the_printed_command_has_run()
    {
        await MakeReadableAsync();
        await using (var refused = HoldfastProcess.StartThrough(s_runner, _folder.Path, ["serve"], FilledFolder.Settings))
        {
            Assert.Equal(1, await refused.ExitAsync());
            var command = refused.Error.ReplaceLineEndings(" ").Split("Run as root: ")[1];
            await Process.RunAsync("sh", ["-c", command]).WithinLimitAsync();
        }

        await ServeAsync(_ => Task.CompletedTask);
    }

    [Fact]
    public async Task Sessions_that_every_account_can_read_are_served_if_no_other_account_can_enter_a_folder_above()
    {
        await MakeReadableAsync();
        await Process.RunAsync("chown", ["65534", _folder.Path]).WithinLimitAsync();
        Mode(_folder.Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

        await ServeAsync(_ => Task.CompletedTask);
    }

    /// <summary>Makes a store of root that every account can read.</summary>
    private async Task MakeReadableAsync()
    {
        await PrepareAsync();
        Assert.SkipUnless(s_runner.Length > 0, "needs root, to make files of another user");
        await using (var other = HoldfastProcess.Start(_folder.Path, ["serve"], FilledFolder.Settings))
        {
            await other.ServingAsync();
            Assert.Equal(0, await other.TerminateAsync());
        }

        await Process.RunAsync("chmod", ["-R", "a+rwX", Data]).WithinLimitAsync();
    }

    private async Task PrepareAsync()
    {
        Mode(_folder.Path, Everything);
        try
        {
            await using var process = HoldfastProcess.StartThrough(s_runner, _folder.Path, ["--version"]);
            Assert.SkipUnless(await process.ExitAsync() == 0, "another user than root cannot run the program where it lies");
        }
        catch (System.ComponentModel.Win32Exception)
        {
            ForeignProgram.Require(isInstalled: false, "needs setpriv");
        }
    }

    private async Task ServeAsync(Func<Uri, Task> work)
    {
        await using var server = HoldfastProcess.StartThrough(s_runner, _folder.Path, ["serve"], FilledFolder.Settings);
        var (main, _) = await server.ServingAsync();
        await work(main);
        Assert.Equal(0, await server.TerminateAsync());
    }

    private async Task AssertRefusedAsync(string path)
    {
        await using var server = HoldfastProcess.StartThrough(s_runner, _folder.Path, ["serve"], FilledFolder.Settings);
        var exitCode = await server.ExitAsync();

        Assert.True(exitCode == 1, $"exit code {exitCode}: {server.Error}");
        Assert.Contains(path, server.Error, StringComparison.Ordinal);
        Assert.Contains("must own the folder", server.Error, StringComparison.Ordinal);
        Assert.DoesNotMatch("damaged|missing|not a Holdfast|   at ", server.Error);
    }

    private string Find(string what) => what.Length == 0 ? Data
        : Directory.GetFileSystemEntries(Path.GetDirectoryName(Path.Combine(Data, what))!, Path.GetFileName(what)).Single();

    /// <summary>Gives what it was.</summary>
    private static UnixFileMode Mode(string path, UnixFileMode mode)
    {
        var before = File.GetUnixFileMode(path);
        File.SetUnixFileMode(path, mode);
        return before;
    }
}
