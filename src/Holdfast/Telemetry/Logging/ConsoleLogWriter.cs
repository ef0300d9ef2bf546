using System.Threading.Channels;

namespace Holdfast.Telemetry.Logging;

/// <summary>
/// The bounded queue of log lines for standard output. A full queue drops lines and counts them. A slow reader of the output must
/// not delay requests.
/// </summary>
/// <remarks>
/// .NET's console logger cannot replace this class, even with <c>DropWrite</c>. After one failed write it closes its queue for
/// good, and each thread writes its own lines. It also writes only to the process's console, so tests could not read the log of
/// each server.
/// </remarks>
internal sealed class ConsoleLogWriter : IAsyncDisposable
{
    public const int Capacity = 4096;

    private static readonly TimeSpan s_farewell = TimeSpan.FromSeconds(2);

    private readonly Channel<byte[]> _lines;
    private readonly Stream _output;
    private readonly TimeProvider _time;
    private readonly Task _writing;
    private long _dropped;

    /// <param name="output">Null for standard output.</param>
    public ConsoleLogWriter(Stream? output, TimeProvider time)
    {
#pragma warning disable RS0030 // Kask's log goes to standard output.
        _output = output ?? Console.OpenStandardOutput();
#pragma warning restore RS0030
        _time = time;
        _lines = Channel.CreateBounded<byte[]>(
            new BoundedChannelOptions(Capacity) { SingleReader = true, FullMode = BoundedChannelFullMode.DropWrite },
            _ => Interlocked.Increment(ref _dropped)
        );
        _writing = Task.Run(WriteAsync);
    }

    public long Dropped => Interlocked.Read(ref _dropped);

    public void Add(byte[] line) => _lines.Writer.TryWrite(line);

    /// <summary>Writes the queued lines, for at most two seconds.</summary>
    public async ValueTask DisposeAsync()
    {
        _lines.Writer.TryComplete();
        await _writing.WaitAsync(s_farewell, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WriteAsync()
    {
        var reader = _lines.Reader;
        while (await reader.WaitToReadAsync())
        {
            try
            {
                while (reader.TryRead(out var line))
                {
                    await _output.WriteAsync(line);
                }

                await _output.FlushAsync();
            }
            catch (IOException)
            {
                // The output is closed, or its disk is full. The service continues without a log.
                Interlocked.Increment(ref _dropped);
            }
        }
    }
}
