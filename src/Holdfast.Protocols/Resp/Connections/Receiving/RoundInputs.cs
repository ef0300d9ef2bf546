using System.Collections.Concurrent;
using Holdfast.Storage;
using Holdfast.Storage.Systems;

namespace Holdfast.Protocols.Resp.Connections.Receiving;

/// <summary>
/// Serves the inputs of a <see cref="ReceiveLoop"/>. If the first ones of a round mostly read files, a pool thread takes a share
/// of the rest.
/// </summary>
/// <remarks>
/// The helper's replies leave at once, because waiting for the round slows random reads. Rounds of slow writes get no helper,
/// because it would take the processor from the commit thread.
/// </remarks>
/// <param name="serve">Must be thread-safe, also for two inputs of one socket.</param>
internal sealed class RoundInputs(Action<SocketInput> serve, int processors) : IThreadPoolWorkItem
{
    /// <summary>A single cache miss is common, and must not wake a pool thread.</summary>
    private const int MinFileReads = 2;

    /// <summary>With fewer waiting inputs, the socket thread finishes before a pool thread wakes up.</summary>
    private const int MinWaiting = 6;

    private readonly ConcurrentQueue<SocketInput> _waiting = new();

    /// <summary>Whether a pool thread was asked, and has not finished.</summary>
    public bool HasHelper
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>For the socket thread. It never waits for the pool thread, which may still serve one input after the return.</summary>
    public void Serve(ReadOnlySpan<SocketInput> inputs)
    {
        foreach (var input in inputs)
        {
            _waiting.Enqueue(input);
        }

        var readsBefore = FileReads.OfThisThread;
        for (var served = 1; TryServeNext(); served++)
        {
            if (!HasHelper && NeedsHelper(served, FileReads.OfThisThread - readsBefore))
            {
                HasHelper = true;
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        while (TryServeNext()) { }

        HasHelper = false;
    }

    private bool NeedsHelper(int served, long fileReads) =>
        processors > 1 && fileReads >= MinFileReads && 2 * fileReads > served && _waiting.Count >= MinWaiting;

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
