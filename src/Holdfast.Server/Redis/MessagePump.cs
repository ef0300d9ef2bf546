using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis;

/// <summary>Sends a subscriber its messages while its connection waits for the next command.</summary>
/// <param name="send">Sends the output.</param>
internal sealed class MessagePump(Inbox inbox, OutputBuffer output, Func<ValueTask> send)
{
    private const int BytesPerSend = 4 * BufferBudget.ExemptBytes;

    /// <summary>Returns the number of bytes that have arrived; 0 if the connection ends, also because the subscriber was dropped.</summary>
    /// <param name="receive">Must end when its token is cancelled.</param>
    public async ValueTask<int> ReceiveAsync(Func<CancellationToken, ValueTask<int>> receive, CancellationToken endingReceive)
    {
        var subscriber = inbox.Subscriber!;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(endingReceive);
        var receiving = receive(ending.Token).AsTask();
        try
        {
            while (true)
            {
                // A command is answered after the messages that were there before it.
                var hasCommand = receiving.IsCompleted;
                for (var left = subscriber.Queued; left > 0 && !subscriber.IsDropped; await send())
                {
                    left -= inbox.Write(output, left, BytesPerSend);
                }

                if (subscriber.IsDropped || hasCommand)
                {
                    return subscriber.IsDropped ? 0 : await receiving;
                }

                await Task.WhenAny(receiving, subscriber.WhenNeededAsync());
            }
        }
        finally
        {
            // The receive must not outlive the buffer that it writes to.
            ending.CancelSoon();
            await ((Task)receiving).ConfigureAwait(Continuations.Quietly);
        }
    }
}
