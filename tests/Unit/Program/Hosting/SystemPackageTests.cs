using System.Diagnostics;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>The scripts of the Debian package, in a folder that stands for the root, and the systemd unit.</summary>
public sealed class SystemPackageTests : IDisposable
{
    private readonly TemporaryFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("var/lib/holdfast")]
    [InlineData("var/lib/private/holdfast")]
    public async Task A_purge_deletes_the_sessions_and_keeps_the_backups(string state)
    {
        Install(state, "data/FORMAT", "backup-monday/BACKUP", "backup.tar.gz", "holdfast-data/monday/BACKUP");

        var output = await PurgeAsync();

        Assert.Equal(
            ["backup-monday", "backup.tar.gz", "holdfast-data"],
            Directory
                .GetFileSystemEntries(_root.Combine("var/lib/holdfast"))
                .Select(Path.GetFileName)
                .Order(StringComparer.Ordinal)
        );
        Assert.Contains($"{state} was kept", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("var/lib/holdfast")]
    [InlineData("var/lib/private/holdfast")]
    public async Task Without_backups_a_purge_leaves_nothing(string state)
    {
        Install(state, "data/FORMAT", "holdfast-depooled-8080", "holdfast-storage-8080", "../holdfast-proxy/storage-6379");

        Assert.Empty(await PurgeAsync());
        Assert.Empty(Directory.GetFileSystemEntries(_root.Path, "holdfast*", SearchOption.AllDirectories));
    }

    [Fact]
    public void The_unit_has_no_start_limit()
    {
        var unit = File.ReadLines(RepositoryRoot.Combine("ops", "systemd", "holdfast.service"))
            .TakeWhile(line => line != "[Service]");

        Assert.Contains("StartLimitIntervalSec=0", unit);
    }

    /// <summary>With <c>ProtectSystem=strict</c> and a dynamic user, the service can write only the folders that systemd makes for it.</summary>
    [Theory]
    [InlineData("docs/storage/embedded.md")]
    [InlineData("ops/holdfast.yaml")]
    public void The_unit_can_write_the_suggested_folder_for_scheduled_backups(string file)
    {
        var state = File.ReadLines(RepositoryRoot.Combine("ops", "systemd", "holdfast.service"))
            .Single(line => line.StartsWith("StateDirectory=", StringComparison.Ordinal))
            .Split('=')[1];
        var suggested = File.ReadLines(RepositoryRoot.Combine(file))
            .SkipWhile(line => line.TrimStart('#') != "backup:")
            .ElementAt(1);

        Assert.Matches($"^#?  path: /var/lib/{state}/(?!data)[a-z]+$", suggested);
    }

    private void Install(string state, params string[] files)
    {
        foreach (var file in files.Select(file => $"{state}/{file}").Append("etc/holdfast/access"))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_root.Combine(file))!);
            _root.Write(file, "");
        }

        if (state != "var/lib/holdfast")
        {
            Directory.CreateSymbolicLink(_root.Combine("var/lib/holdfast"), "private/holdfast");
        }
    }

    private async Task<string> PurgeAsync()
    {
        var script = RepositoryRoot.Combine("ops", "debian", "postrm");
        Assert.DoesNotMatch(@"(?<!\$DPKG_ROOT)/(var|etc)/", File.ReadAllText(script)); // it would delete files of this machine
        ProcessStartInfo start = new("sh", [script, "purge"]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["DPKG_ROOT"] = _root.Path;
        var purge = await Process.RunAndCaptureTextAsync(start).WithinLimitAsync();
        Assert.True(purge.ExitStatus.ExitCode == 0, purge.StandardError);
        return purge.StandardOutput;
    }
}
