using System.Threading.Channels;
using Holdfast.Storage;

namespace Holdfast.Messaging;

/// <summary>Sends the messages of this instance in their order. Those that arrive during a send share the next one. Thread-safe.</summary>
/// <param name="send">Waits for the storage as long as a command would, and throws nothing.</param>
/// <param name="lost">Is called with the number of messages that were not sent, and the reason.</param>
internal sealed class Sender(
    Func<IReadOnlyList<Message>, CancellationToken, Task<WriteResult>> send,
    Action<int, WriteResult> lost,
    IMessageBudget budget
)
{
    /// <summary>The last messages of a batch may exceed it.</summary>
    private const int BatchBytes = 256 * 1024;

    private static readonly WriteResult s_full = WriteResult.Unavailable(
        "limits.max_buffered_bytes has no room for more messages"
    );

    private readonly Channel<Parcel> _queue = Channel.CreateUnbounded<Parcel>(new() { SingleReader = true });
    private readonly Lock _lock = new();
    private long _bytes;
    private long _reserved;

    /// <summary>Completes when the messages are sent or given up. It never fails.</summary>
    public Task<WriteResult> SendAsync(IReadOnlyList<Message> messages)
    {
        Parcel parcel = new(messages);
        if (!TryCount(parcel.Bytes))
        {
            lost(messages.Count, s_full);
            return Task.FromResult(s_full);
        }

        _queue.Writer.TryWrite(parcel);
        return parcel.Sent.Task;
    }

    /// <summary>Runs until the service stops, and then sends what is left.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            List<Parcel> batch = [];
            var bytes = 0L;
            for (; bytes < BatchBytes && _queue.Reader.TryRead(out var parcel); bytes += parcel.Bytes)
            {
                batch.Add(parcel);
            }

            if (batch.Count == 0)
            {
                await _queue.Reader.WaitToReadAsync(stopping);
                continue;
            }

            var result = WriteResult.Permanent("internal error");
            try
            {
                result = await send([.. batch.SelectMany(parcel => parcel.Messages)], stopping);
            }
            finally
            {
                Complete(batch, result);
            }

            if (result.Status != StoreStatus.Ok)
            {
                stopping.ThrowIfCancellationRequested();
            }
        }
    }

    private void Complete(List<Parcel> batch, WriteResult result)
    {
        if (result.Status != StoreStatus.Ok)
        {
            lost(batch.Sum(parcel => parcel.Messages.Count), result);
        }

        TryCount(-batch.Sum(parcel => parcel.Bytes));
        batch.ForEach(parcel => parcel.Sent.SetResult(result));
    }

    private bool TryCount(long bytes)
    {
        lock (_lock)
        {
            var hasRoom = budget.TryCover(ref _reserved, _bytes + bytes);
            _bytes += hasRoom ? bytes : 0;
            return hasRoom;
        }
    }

    private sealed class Parcel(IReadOnlyList<Message> messages)
    {
        public IReadOnlyList<Message> Messages => messages;

        public long Bytes { get; } = messages.Sum(message => message.Size);

        public TaskCompletionSource<WriteResult> Sent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
