using System.Collections.Concurrent;
using Holdfast.Systems;

namespace Holdfast.Hosting.Receiving;

/// <summary>
/// Serves the inputs of a <see cref="ReceiveLoop"/>. If they are slow, as reads of table files are, one pool thread takes a share of them
/// (docs/internals/decisions/threads.md).
/// </summary>
/// <param name="serve">Must be thread-safe, also for two inputs of one socket.</param>
internal sealed class RoundInputs(Action<SocketInput> serve, TimeProvider time, int processors) : IThreadPoolWorkItem
{
    /// <summary>The first input of a round is often slow only because the thread has slept.</summary>
    private const int MinServed = 2;

    /// <summary>Quicker inputs are not the bottleneck. A second thread would only take the processor from the clients or the commit thread.</summary>
    private static readonly TimeSpan s_slowInput = TimeSpan.FromMicroseconds(15);

    /// <summary>Less work is done before a pool thread wakes up.</summary>
    private static readonly TimeSpan s_minWorkLeft = TimeSpan.FromMicroseconds(150);

    private readonly ConcurrentQueue<SocketInput> _waiting = new();
    private volatile bool _hasHelper;

    /// <summary>Whether a pool thread was asked, and has not finished.</summary>
    public bool HasHelper => _hasHelper;

    /// <summary>For the socket thread. It never waits for the pool thread, which may still serve one input after the return.</summary>
    public void Serve(ReadOnlySpan<SocketInput> inputs)
    {
        foreach (var input in inputs)
        {
            _waiting.Enqueue(input);
        }

        var began = time.GetTimestamp();
        for (var served = 1; TryServeNext(); served++)
        {
            if (!_hasHelper && NeedsHelper(began, served))
            {
                _hasHelper = true;
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        while (TryServeNext()) { }

        _hasHelper = false;
    }

    private bool NeedsHelper(long began, int served) =>
        processors > 1
        && served >= MinServed
        && time.GetElapsedTime(began) / served is var each
        && each > s_slowInput
        && each * _waiting.Count > s_minWorkLeft;

    private bool TryServeNext()
    {
        if (!_waiting.TryDequeue(out var input))
        {
            return false;
        }

        serve(input);
        return true;
    }
}
