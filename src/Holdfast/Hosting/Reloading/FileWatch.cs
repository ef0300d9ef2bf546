using System.Collections.Concurrent;
using Holdfast.Admin;
using Holdfast.Threading;

namespace Holdfast.Hosting.Reloading;

/// <summary>Notices renewed credentials without a signal. Thread-safe.</summary>
/// <remarks>
/// It polls, because the events of a file system miss a swapped link above the file, and writes from another machine. A change
/// must rest before it counts, because half of a password or of a key prefix is valid too.
/// </remarks>
internal sealed class FileWatch(TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, WatchedFiles> _bySetting = [];

    /// <summary>For the status. It does not wait for a disk.</summary>
    public IEnumerable<Finding> Findings =>
        from pair in _bySetting
        let problem = pair.Value.Problem
        where problem is not null
        orderby pair.Key
        select new Finding(
            Impact.Warning,
            $"The change of {pair.Key} is not in use: {problem.TrimEnd('.')}. Correct the file before the next restart."
        );

    /// <summary>Replaces the files that a setting had.</summary>
    public void Watch(string setting, WatchedFiles files) => _bySetting[setting] = files;

    /// <summary>Reloads the files of these settings at once.</summary>
    /// <param name="more">Runs afterwards, and not at the same time as any other reload.</param>
    public void Reload(string[] settings, Action? more = null)
    {
        lock (_lock)
        {
            Array.ForEach(settings, setting => _bySetting.GetValueOrDefault(setting)?.Reload());
            more?.Invoke();
        }
    }

    /// <summary>Runs until the server stops. A file system that hangs does not hold up the stop.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await time.DelayToTickAsync(s_interval, stopping);
            if (_bySetting.Any(pair => !pair.Value.IsEmpty))
            {
                await Task.Run(Poll, stopping).WaitAsync(stopping);
            }
        }
    }

    private void Poll()
    {
        lock (_lock)
        {
            foreach (var (_, files) in _bySetting)
            {
                files.Poll();
            }
        }
    }
}
