using System.Buffers;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Trunks;

/// <summary>The instance's side of a <see cref="Trunk"/>. It serves each link as if it were a connection.</summary>
public sealed class TrunkServer
{
    /// <summary>After a pause of this process, the trunk is read until it has been quiet for this time.</summary>
    private static readonly TimeSpan s_catchUp = TimeSpan.FromMilliseconds(5);

    private readonly ClientConnection _connection;
    private readonly Func<ClientWire, Task> _serve;
    private readonly TimeProvider _time;
    private readonly Trunk _trunk;
    private readonly TaskCompletionSource _linksEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The links that are being served, and one for the loop that reads the trunk.</summary>
    private int _running = 1;

    /// <param name="connection">It has become a trunk.</param>
    /// <param name="serve">Serves one link. It throws nothing.</param>
    public TrunkServer(ClientConnection connection, Func<ClientWire, Task> serve, TimeProvider time)
    {
        (_connection, _serve, _time) = (connection, serve, time);
        _trunk = new(connection.Wire.Stream, connection.Abort) { Accept = link => _ = ServeAsync(link) };
    }

    /// <summary>Runs until the proxy closes the trunk. When the server stops, each link ends as a connection does, and then the trunk.</summary>
    public async Task RunAsync()
    {
        var backlog = _connection.Backlog;
        await using var onStop = _connection.Wire.Stopping.Register(CloseIfStopped);
        try
        {
            while (!backlog.HasEnded)
            {
                await backlog.WaitAsync();

                // A link's close can lie behind its commands. A link must know of it before it runs a write that the proxy has given up.
                while (TakeInput(backlog) && !backlog.HasEnded)
                {
                    await Task.Delay(s_catchUp, _time);
                }

                _trunk.Deliver();
            }
        }
        finally
        {
            _trunk.End();
            Leave();
            await _linksEnded.Task;
        }
    }

    /// <summary>Returns whether some of the input has waited in the socket, because this process has stood still.</summary>
    private bool TakeInput(Backlog backlog)
    {
        var hasWaited = false;
        while (backlog.TryTake(out var chunk))
        {
            _trunk.Receive(chunk.Array.AsSpan(0, chunk.Count));
            ArrayPool<byte>.Shared.Return(chunk.Array);
            var (latest, uncertainty) = chunk.Arrival.Any;
            hasWaited |= _time.GetElapsedTime(latest) + uncertainty >= PauseWatch.ShortestPause;
        }

        return hasWaited;
    }

    private async Task ServeAsync(LinkStream link)
    {
        var wire = _connection.Wire;
        Interlocked.Increment(ref _running);
        if (!wire.Stopping.IsCancellationRequested)
        {
            await _serve(
                new(link, () => link.IsClosedByPeer || wire.HasClosed(), link.Dispose, wire.Stopping)
                {
                    SendsInRounds = true,
                    Certificate = wire.Certificate,
                    Pauses = wire.Pauses,
                    Remote = wire.Remote,
                    Local = wire.Local,
                }
            );
        }

        await link.DisposeAsync();
        Leave();
        CloseIfStopped();
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            _linksEnded.TrySetResult();
        }
    }

    private void CloseIfStopped()
    {
        if (_connection.Wire.Stopping.IsCancellationRequested && _trunk.TryEndUnused())
        {
            _ = _trunk.CloseAsync(_time);
        }
    }
}
