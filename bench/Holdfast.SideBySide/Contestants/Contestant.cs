using Holdfast.Load.Protocol;

namespace Holdfast.SideBySide.Contestants;

/// <summary>A running server, or two that work as one. Lives in this folder: what is compared and how it is set up.</summary>
internal sealed class Contestant(string name, Dialect dialect, int port, IReadOnlyList<ServerProcess> processes) : IAsyncDisposable
{
    public string Name { get; } = name;

    public Dialect Dialect { get; } = dialect;

    public int Port { get; } = port;

    /// <summary>0 unless it is an instance of Holdfast.</summary>
    public int HttpPort { get; set; }

    /// <summary>Processor time so far, of all processes.</summary>
    public TimeSpan ProcessorTime => processes.Aggregate(TimeSpan.Zero, (sum, process) => sum + process.ProcessorTime);

    /// <summary>The part of it that went to RocksDB's compactions, whose threads have this name.</summary>
    public TimeSpan CompactionTime => processes[0].ProcessorTimeOfThreads("rocksdb:low");

    /// <summary>The part of it that the present thread of .NET's JIT compiler has used. That thread ends when it is idle.</summary>
    public TimeSpan CompilationTime =>
        processes.Aggregate(TimeSpan.Zero, (sum, process) => sum + process.ProcessorTimeOfThreads(".NET Tiered"));

    private IReadOnlyList<ServerProcess> Processes => processes;

    /// <summary>Returns a contestant on the same port that also counts the other servers' processor time.</summary>
    public Contestant With(IEnumerable<Contestant> others) =>
        new(Name, Dialect, Port, [.. processes, .. others.SelectMany(other => other.Processes)]);

    public Contestant OverHttp() => new(Name, Dialect.Kask, HttpPort, processes);

    /// <summary>Waits until the server uses no processor when nobody asks. Returns how long that took; null if it took too long.</summary>
    public TimeSpan? Rest(TimeSpan patience)
    {
        var window = TimeSpan.FromMilliseconds(300);
        for (var waited = TimeSpan.Zero; waited < patience; waited += window)
        {
            if (processes[0].ProcessorTimeWithin(window) < window / 10)
            {
                return waited;
            }
        }

        return null;
    }

    public long Resident(string kind) => processes.Sum(process => process.Resident(kind));

    public long DiskReadBytes => processes.Sum(process => process.DiskReadBytes);

    public Task KillAsync() => Task.WhenAll(processes.Select(process => process.KillAsync()));

    public async ValueTask DisposeAsync()
    {
        foreach (var process in processes)
        {
            await process.DisposeAsync();
        }
    }
}
