using System.Diagnostics;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>A filesystem in a file, mounted: a disk that can be full, fail, or lose its power. Needs root.</summary>
internal sealed class LoopMount : IDisposable
{
    private string? _memory;
    private string _options = "loop,commit=600"; // the journal writes nothing back on its own, so that only what was synced is in the image
    private bool _mounted;

    private LoopMount(string image, string folder)
    {
        Image = image;
        Folder = folder;
    }

    public string Image { get; }

    public string Folder { get; }

    /// <summary>Skips the test where such a filesystem cannot be made.</summary>
    public static void SkipUnlessPossible(string type = "ext4")
    {
        Assert.SkipUnless(Environment.UserName == "root", "needs root on Linux to mount a filesystem");
        ForeignProgram.Require(Run("sh", "-c", $"command -v mkfs.{type}") == 0, $"needs mkfs.{type}");
        Assert.SkipUnless(type == "ext4" || Run("grep", "-qw", type, "/proc/filesystems") == 0, $"needs a kernel with {type}");
        Assert.SkipUnless(File.Exists("/dev/loop-control"), "needs loop devices");
    }

    /// <summary>Makes a filesystem and mounts it. Its file lies in memory, where an fsync takes no time.</summary>
    /// <param name="under">The folder that it is made in.</param>
    /// <param name="mebibytes">The size of the filesystem.</param>
    /// <param name="memoryMebibytes">The memory for its file. When that is less than the filesystem needs, writes succeed and fsync fails.</param>
    /// <param name="type">ext4 or btrfs.</param>
    public static LoopMount Make(string under, int mebibytes, int? memoryMebibytes = null, string type = "ext4")
    {
        string memory = Path.Combine(under, "memory");
        Directory.CreateDirectory(memory);
        LoopMount mount = new(Path.Combine(memory, "disk.img"), Path.Combine(under, "mnt")) { _memory = memory };
        Must("mount", "-t", "tmpfs", "-o", $"size={memoryMebibytes ?? mebibytes + 1}m", "tmpfs", memory);
        try
        {
            using (FileStream file = new(mount.Image, FileMode.CreateNew))
            {
                file.SetLength(mebibytes * 1024L * 1024);
            }

            string[] options = [];
            if (memoryMebibytes is not null)
            {
                options = ["-O", "^has_journal", "-E", "lazy_itable_init=1", "-N", "1024"]; // the first failed write would disable a journal
                mount._options = "loop";
            }

            Must($"mkfs.{type}", type == "ext4" ? ["-q", "-F", "-m", "0", .. options, mount.Image] : ["-q", mount.Image]);
            mount.Attach();
            return mount;
        }
        catch
        {
            mount.Dispose();
            throw;
        }
    }

    /// <summary>Mounts the filesystem in an existing file.</summary>
    public static LoopMount Mount(string image, string folder)
    {
        LoopMount mount = new(image, folder);
        mount.Attach();
        return mount;
    }

    /// <summary>Makes one folder read-only, while the disk that it lies on is not.</summary>
    public static LoopMount BindReadOnly(string folder)
    {
        LoopMount mount = new("", folder);
        Must("mount", "--bind", folder, folder);
        mount._mounted = true;
        Must("mount", "-o", "remount,bind,ro", folder);
        return mount;
    }

    /// <summary>Writes a file until nothing more fits, to the last block; removing it makes room again.</summary>
    public string Fill(string name = "ballast")
    {
        string ballast = Path.Combine(Folder, name);
        using FileStream file = new(ballast, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        foreach (int bytes in new[] { 1024 * 1024, 4096, 512 })
        {
            try
            {
                while (true)
                {
                    file.Write(new byte[bytes]);
                    file.Flush(flushToDisk: true);
                }
            }
            catch (IOException)
            {
                // It is full, but for less than that.
            }
        }

        return ballast;
    }

    /// <summary>Changes how much memory there is for the filesystem's file.</summary>
    public void ResizeMemory(int mebibytes) => Must("mount", "-o", $"remount,size={mebibytes}m", _memory!);

    /// <summary>Unmounts and mounts it, which empties the page cache.</summary>
    public void Remount()
    {
        Detach();
        Attach();
    }

    /// <summary>Forbids or allows writing to it, as Linux forbids it after an error of the disk.</summary>
    public void MakeReadOnly(bool readOnly) => Must("mount", "-o", readOnly ? "remount,ro" : "remount,rw", Folder);

    public void Dispose()
    {
        Detach();
        if (_memory is not null)
        {
            // A container that another test has started meanwhile has a copy of the mount, and so keeps the file in use.
            Must("umount", "--lazy", _memory);
            _memory = null;
        }
    }

    private void Attach()
    {
        Directory.CreateDirectory(Folder);
        Must("mount", "-o", _options, Image, Folder);
        _mounted = true;
    }

    private void Detach()
    {
        if (_mounted)
        {
            _mounted = false;
            Unmount(Folder);
        }
    }

    /// <summary>Tries again, because a program that another test is starting holds every open file until it runs.</summary>
    private static void Unmount(string folder) =>
        Must("sh", "-c", "for i in $(seq 300); do umount \"$0\" && exit; sleep 0.1; done; exit 1", folder);

    public static void Must(string program, params string[] arguments)
    {
        if (Run(program, arguments) != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} failed.");
        }
    }

    private static int Run(string program, params string[] arguments) =>
        Process.Run(program, arguments, silent: true, Eventually.Limit).ExitCode;
}
