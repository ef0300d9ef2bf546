using System.Collections.Concurrent;
using System.Net.Sockets;
using Holdfast.Storage.Systems;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Connections.Receiving;

/// <summary>
/// A socket thread for Redis clients. .NET calls recv before waiting for input, and the call finds nothing right after a reply.
/// This thread receives only when input has arrived. Thread-safe.
/// </summary>
/// <remarks>
/// Only Linux has this loop, and sends still go through .NET. One client gets 1.23 times the rate of GET, and 1.19 times from
/// <c>BusyPolling</c> alone. <c>SocketThreading</c> has the method.
/// </remarks>
public sealed class ReceiveLoop : IDisposable
{
    private readonly ConcurrentDictionary<long, PolledStream> _streams = new();
    private readonly Epoll _epoll;
    private readonly SocketRound _round;
    private readonly Thread _thread;
    private long _lastId;
    private bool _isAsleep;
    private volatile bool _isStopping;

    /// <summary>Starts the thread.</summary>
    /// <param name="epoll">It belongs to the loop from now on.</param>
    public ReceiveLoop(Epoll epoll)
    {
        (_epoll, _round) = (epoll, new SocketRound(WakeUp));
        _thread = new Thread(Run) { IsBackground = true, Name = "holdfast redis" };
        _thread.UnsafeStart();
    }

    /// <summary>Returns a stream that owns the socket. Reads that have to wait continue on this thread, or on its helper.</summary>
    /// <exception cref="IOException">The kernel cannot watch another socket.</exception>
    public NetworkStream Open(Socket socket)
    {
        // The loop must know the stream first, because epoll reports the end of the input only once.
        var id = Interlocked.Increment(ref _lastId);
        var stream = _streams[id] = new(socket, closed: () => _streams.TryRemove(id, out _));
        try
        {
            _epoll.Watch(socket, id);
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>Waits for the thread to end, so call it on another one. Close the streams first.</summary>
    public void Dispose()
    {
        _isStopping = true;
        _epoll.WakeUp();
        _thread.Join();
        _epoll.Dispose();
    }

    private void WakeUp()
    {
        if (Interlocked.Exchange(ref _isAsleep, false))
        {
            _epoll.WakeUp();
        }
    }

    private void Run()
    {
        var time = TimeProvider.System;
        BusyPolling polling = new(Environment.ProcessorCount);
        RoundInputs roundInputs = new(Serve, Environment.ProcessorCount);
        while (!_isStopping)
        {
            _round.End();
            var began = time.GetTimestamp();
            ReadOnlySpan<SocketInput> inputs;
            do
            {
                // Another thread either adds its reply before this check, or sees that it must wake the loop.
                var sleeps = !polling.ShouldPoll(time.GetElapsedTime(began));
                Interlocked.Exchange(ref _isAsleep, sleeps);
                inputs = _epoll.Wait(blocks: sleeps && !_round.IsAwaited);
            } while (inputs.IsEmpty && !_round.IsAwaited && !_isStopping);

            Volatile.Write(ref _isAsleep, false);
            polling.Note(inputs, time.GetElapsedTime(began));
            roundInputs.Serve(inputs);
        }
    }

    private void Serve(SocketInput input)
    {
        ThreadTurn.Begin();
        _streams.GetValueOrDefault(input.Id)?.NoteInput(input.HasBoundary);
    }
}
