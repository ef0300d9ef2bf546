using Xunit;

namespace Holdfast.Acceptance.FirstSteps;

/// <summary>What the scripts of the Debian package ask of systemd. A function that prints its arguments stands in for systemctl.</summary>
public sealed class PackageScriptTests
{
    [Theory]
    [InlineData("postinst configure", "daemon-reload", "enable --now holdfast")]
    [InlineData("prerm upgrade 0.4.0")]
    [InlineData("prerm remove", "disable --now holdfast-proxy.socket holdfast-proxy", "disable --now holdfast.socket holdfast")]
    public async Task The_proxy_is_never_enabled_and_ends_with_the_package(string call, params string[] expected) =>
        Assert.Equal(expected, await RunAsync(call, "true"));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_upgrade_restarts_only_the_instance_and_tells_of_a_running_proxy(bool hasProxy)
    {
        string[] printed = await RunAsync("postinst configure 0.3.0", hasProxy ? "true" : "[ \"$2\" != is-active ]");

        Assert.Equal(["try-restart holdfast"], printed.Where(line => line.Contains("restart ", StringComparison.Ordinal)));
        Assert.Equal(hasProxy, printed.Any(line => line.Contains("the proxy keeps running", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_package_creates_a_private_secret_once_and_a_purge_keeps_it_with_the_backups()
    {
        using TemporaryFolder root = new();
        var secret = root.Combine("etc/holdfast/storage.key");
        Directory.CreateDirectory(root.Combine("etc/holdfast"));
        Directory.CreateDirectory(root.Combine("var/lib/holdfast/backups"));

        await RunInAsync(root, "postinst configure", "true");
        var first = await File.ReadAllTextAsync(secret);
        await RunInAsync(root, "postinst configure 0.7.0", "true");
        await RunInAsync(root, "postrm purge", "true");

        Assert.Matches(@"\A[0-9a-f]{64}\n\z", first);
        Assert.Equal(first, await File.ReadAllTextAsync(secret));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, new FileInfo(secret).UnixFileMode);

        Directory.Delete(root.Combine("var/lib/holdfast/backups"));
        await RunInAsync(root, "postrm purge", "true");
        Assert.False(Directory.Exists(root.Combine("etc/holdfast")));
    }

    /// <param name="result">The last command of the stand-in.</param>
    private static async Task<string[]> RunAsync(string call, string result)
    {
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder.Combine("etc/holdfast"));
        folder.Write("etc/holdfast/storage.key", "exists");
        return await RunInAsync(folder, call, result);
    }

    private static async Task<string[]> RunInAsync(TemporaryFolder folder, string call, string result)
    {
        string[] words = call.Split(' ');
        string script = await File.ReadAllTextAsync(RepositoryRoot.Combine("ops", "debian", words[0]));
        folder.Write(
            words[0],
            $"systemctl() {{ echo \"$*\"; {result}; }}\n"
                + script.Replace("/run/systemd/system", folder.Path, StringComparison.Ordinal)
        );

        var (succeeded, printed) = await ForeignProgram.RunAsync(
            folder.Path,
            "env",
            [$"DPKG_ROOT={folder.Path}", "PATH=/usr/bin:/bin", "/bin/sh", .. words]
        );

        Assert.True(succeeded, printed);
        return printed.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
