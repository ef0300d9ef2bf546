using System.Diagnostics;
using System.Net;
using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>No other account of the machine can read what the program writes, whatever umask it was started with.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class PrivateFilesTests : IDisposable
{
    private static readonly string[] s_asNobody = ["--reuid=65534", "--regid=65534", "--clear-groups"];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Another_user_reads_neither_the_data_nor_a_backup_in_a_folder_of_his_own()
    {
        Assert.SkipUnless(Environment.UserName == "root", "needs root, to act as another user");
        var backup = Directory.CreateDirectory(_folder.Combine("his")).FullName;
        Assert.Equal(0, await RunAsync("chmod", "0755", _folder.Path));
        Assert.Equal(0, await RunAsync("chown", "65534:65534", backup));
        await using var server = HoldfastProcess.Start(
            _folder.Path, ["serve"],
            ("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"), ("HOLDFAST__SHUTDOWN__DRAIN", "0s"));
        var (main, _) = await server.ServingAsync();
        using HttpClient client = new();
        using var stored = await client.PostAsync(new Uri(main, "/sessions/v1/key"), new ByteArrayContent([7]));
        Assert.Equal(HttpStatusCode.Created, stored.StatusCode);

        Assert.Equal(0, (await HoldfastProcess.RunAsync(_folder.Path, ["backup", backup])).ExitCode);

        // A running server replaces files. A kill leaves them all, which a clean stop does not.
        await server.SignalAsync("KILL");
        await server.ExitAsync();
        var files = Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories);
        Assert.Contains(files, file => file.StartsWith(backup, StringComparison.Ordinal) && file.EndsWith(".log", StringComparison.Ordinal));
        foreach (var file in files)
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
            Assert.True(await RunAsync("setpriv", [.. s_asNobody, "head", "-c1", file]) != 0, $"another user can read {file}");
        }
    }

    private static async Task<int> RunAsync(string program, params string[] arguments) =>
        (await Process.RunAsync(program, arguments, silent: true).WithinLimitAsync()).ExitCode;
}
