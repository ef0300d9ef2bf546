using System.Diagnostics;
using System.Text.RegularExpressions;
using Holdfast.Storage.Systems;
using Holdfast.Tests.Architecture;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Holdfast.Tests.Systems;

/// <summary>The seam on Linux. Where the class for macOS uses only .NET and POSIX, it runs here too.</summary>
public sealed partial class PlatformTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public static TheoryData<bool> LinuxAndMac => [false, true];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_failed_fsync_is_an_error()
    {
        using FileStream good = File.Create(_folder.Combine("file"));
        using FileWithoutDescriptor bad = new(_folder.Combine("other"));

        Platform.Current.SyncFile(good);
        Assert.Contains("fsync failed", Assert.Throws<IOException>(() => Platform.Current.SyncFile(bad)).Message);
    }

    [Fact]
    public void Only_the_seam_knows_the_system()
    {
        var knowing = SourceTree
            .Files("src", "*.cs")
            .Where(file => !file.StartsWith("src/Holdfast.Storage/Systems/", StringComparison.Ordinal))
            .Where(file => !file.StartsWith("src/Holdfast.Aspire/", StringComparison.Ordinal)) // runs in the user's program
            .Where(file => SystemDependence().IsMatch(SourceTree.Read(file)));

        // The seam does not know Kestrel, which listens either on a socket or on a pipe.
        Assert.Equal(["src/Holdfast/Hosting/KestrelConfiguration.cs"], knowing);
    }

    [Theory]
    [InlineData("/data", "/data", true)]
    [InlineData("/data/backup", "/data/", true)]
    [InlineData("/data", "/", true)]
    [InlineData("/data-backup", "/data", false)]
    [InlineData("/", "/data", false)]
    [InlineData("/DATA/backup", "/data", false)]
    public void A_path_is_within_a_folder_by_whole_names(string path, string folder, bool isWithin) =>
        Assert.Equal(isWithin, Platform.Current.IsWithin(path, folder));

    [Fact]
    public void On_macOS_case_does_not_lead_out_of_a_folder() => Assert.True(new MacPlatform().IsWithin("/DATA/backup", "/data"));

    [Fact]
    public void A_real_path_follows_a_relative_link_from_the_real_place_of_the_link()
    {
        string target = Directory.CreateDirectory(_folder.Combine("deep/dätä")).FullName;
        Directory.CreateDirectory(_folder.Combine("deep/links"));
        Directory.CreateSymbolicLink(_folder.Combine("deep/links/up"), "../dätä");
        Directory.CreateSymbolicLink(_folder.Combine("short"), "deep/links");

        Assert.Equal(Platform.Current.RealPath(target), Platform.Current.RealPath(_folder.Combine("short/up/")));
        Assert.Equal(_folder.Combine("absent"), Platform.Current.RealPath(_folder.Combine("absent")));
    }

    [Theory]
    [MemberData(nameof(LinuxAndMac))]
    public void An_allocated_file_grows_to_its_length(bool isMac)
    {
        string path = _folder.Write("RESERVE", "half");

        Of(isMac).Allocate(path, 100_000);

        Assert.Equal(100_000, new FileInfo(path).Length);
    }

    [Theory]
    [MemberData(nameof(LinuxAndMac))]
    public void A_held_folder_can_be_written_and_synced_and_an_absent_one_cannot(bool isMac)
    {
        using HeldFolder held = Of(isMac).HoldFolder(_folder.Path);

        File.WriteAllText(Path.Combine(held.Path, "file"), "text");
        Of(isMac).SyncFolder(held.Path);

        Assert.Equal("text", File.ReadAllText(_folder.Combine("file")));
        Assert.Throws<IOException>(() => Of(isMac).SyncFolder(_folder.Combine("absent")));
    }

    /// <summary>Otherwise a program that starts during the sync of a folder keeps its disk from being unmounted.</summary>
    [Fact]
    public async Task A_child_process_does_not_inherit_an_open_folder()
    {
        using HeldFolder held = Platform.Current.HoldFolder(_folder.Path);

        using var child = Process.Start(new ProcessStartInfo("ls", ["-l", "/proc/self/fd"]) { RedirectStandardOutput = true })!;
        var inherited = await child.StandardOutput.ReadToEndAsync().WithinLimitAsync();

        Assert.Contains("pipe:", inherited);
        Assert.DoesNotContain(_folder.Path, inherited);
    }

    [Fact]
    public void A_failed_sync_of_data_is_reported()
    {
        using var file = File.OpenHandle(_folder.Combine("file"), FileMode.Create, FileAccess.Write);
        using var device = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Write);

        Platform.Current.SyncData(file, "file");

        Assert.StartsWith("device: ", Assert.Throws<IOException>(() => Platform.Current.SyncData(device, "device")).Message);
    }

    private static Platform Of(bool isMac) => isMac ? new MacPlatform() : new LinuxPlatform();

    [GeneratedRegex("""OperatingSystem\.Is|IsOSPlatform|"libc"|"kernel32|"/proc/|CreateFromPemFile""")]
    private static partial Regex SystemDependence();

    private sealed class FileWithoutDescriptor(string path) : FileStream(path, FileMode.Create)
    {
        public override SafeFileHandle SafeFileHandle { get; } = new(int.MaxValue, ownsHandle: false);
    }
}
