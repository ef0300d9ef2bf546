using System.Diagnostics;
using Holdfast.Hosting.Reloading;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>When a changed file is read again.</summary>
public sealed class WatchedFilesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<string> _loaded = [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_file_is_read_once_after_its_writer_has_finished()
    {
        var files = Watch(_folder.Write("secret", "old\n"));
        Poll(files, 10);

        foreach (var (text, polls) in ((string, int)[])[("", 4), ("ne", 4), ("new\n", 1), ("new\nold\n", 10), ("last", 5)])
        {
            _folder.Write("secret", text);
            Poll(files, polls);
        }

        Assert.Equal(["new\nold\n", "last"], _loaded);
    }

    [Fact]
    public void A_swapped_link_of_Kubernetes_is_noticed_even_with_the_same_size_and_time()
    {
        Publish("one");
        var files = Watch(File.CreateSymbolicLink(_folder.Combine("secret"), "..data/secret").FullName);

        Publish("two");
        Poll(files, 2);

        Assert.Equal(["two\n"], _loaded);

        void Publish(string version)
        {
            Directory.CreateDirectory(_folder.Combine(version));
            File.SetLastWriteTimeUtc(_folder.Write($"{version}/secret", $"{version}\n"), DateTime.UnixEpoch);
            File.Delete(_folder.Combine("..data"));
            Directory.CreateSymbolicLink(_folder.Combine("..data"), version);
        }
    }

    [Fact]
    public void A_change_between_the_first_read_and_the_watch_is_not_missed()
    {
        Poll(Watch(_folder.Write("secret", "new\n"), wasRead: true), 10);

        Assert.Equal(["new\n"], _loaded);
    }

    [Fact]
    public async Task A_pipe_is_never_opened()
    {
        await Process.RunAsync("mkfifo", [_folder.Combine("pipe")]).WithinLimitAsync();

        await Task.Run(() => Poll(Watch(_folder.Combine("pipe"), wasRead: true), 10), TestContext.Current.CancellationToken)
            .WithinLimitAsync();

        Assert.Empty(_loaded);
    }

    private static void Poll(WatchedFiles files, int times)
    {
        for (var poll = 0; poll < times; poll++)
        {
            files.Poll();
        }
    }

    private WatchedFiles Watch(string path, bool wasRead = false) =>
        new(
            [path],
            () =>
            {
                _loaded.Add(File.ReadAllText(path));
                return null;
            },
            wasRead
        );
}
