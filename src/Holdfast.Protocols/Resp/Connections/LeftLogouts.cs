using System.Threading.Channels;
using Holdfast.Limiting;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>Keeps the deletes of clients that have hung up in an outage, and runs them when the storage is back. Thread-safe.</summary>
/// <remarks>
/// A client that has given up must not write later, so all its commands fail. But its logout must still take effect: Rails gives up after a
/// second, and tells the user that the logout has worked.
/// </remarks>
public sealed class LeftLogouts(Refusals refusals, TimeProvider time)
{
    private const long MaxBytes = 32 * 1024 * 1024;

    /// <summary>What a delete takes beside its keys and the login of its client.</summary>
    private const int OverheadBytes = 256;

    private const int MaxDeletesPerRound = 32;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private static readonly Refusal s_lostLogout = new(
        RefusalKind.Limit,
        "a delete was cancelled in an outage, because its client had left, and too many such deletes were waiting. It may have been a logout",
        "Give that application a longer timeout."
    );

    private readonly Channel<Delete> _deletes = Channel.CreateUnbounded<Delete>();
    private long _bytes;

    /// <param name="bytes">The memory that <paramref name="tryRun"/> holds.</param>
    /// <param name="address">That of the client, for the operator.</param>
    /// <param name="tryRun">Returns false if the delete must be tried again.</param>
    public void Add(long bytes, string address, Func<CancellationToken, Task<bool>> tryRun)
    {
        Delete delete = new(bytes + OverheadBytes, tryRun);
        if (Interlocked.Add(ref _bytes, delete.Bytes) <= MaxBytes)
        {
            _deletes.Writer.TryWrite(delete);
            return;
        }

        Interlocked.Add(ref _bytes, -delete.Bytes);
        refusals.Report(s_lostLogout, address);
    }

    /// <summary>Runs until the process stops. While the storage is away, only one delete at a time tries it.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        var size = 1;
        while (await _deletes.Reader.WaitToReadAsync(stopping))
        {
            List<Task<bool>> round = [];
            while (round.Count < size && _deletes.Reader.TryRead(out var delete))
            {
                round.Add(TryRunAsync(delete, stopping));
            }

            var hasSucceeded = (await Task.WhenAll(round)).Contains(true);
            size = hasSucceeded ? Math.Min(2 * round.Count, MaxDeletesPerRound) : 1;
            await Task.Delay(hasSucceeded ? TimeSpan.Zero : s_pause, time, stopping);
        }
    }

    private async Task<bool> TryRunAsync(Delete delete, CancellationToken stopping)
    {
        if (await delete.TryRun(stopping))
        {
            Interlocked.Add(ref _bytes, -delete.Bytes);
            return true;
        }

        _deletes.Writer.TryWrite(delete);
        return false;
    }

    private sealed record Delete(long Bytes, Func<CancellationToken, Task<bool>> TryRun);
}
