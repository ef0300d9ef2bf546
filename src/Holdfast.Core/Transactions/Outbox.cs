using Holdfast.Messaging;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions;

/// <summary>
/// The messages and key events of one attempt. The attempt only collects them, because it may run again. They leave after its commit, so a
/// subscriber that reads a key sees the change that the message tells of.
/// </summary>
public sealed class Outbox(Request request)
{
    private List<Message>? _messages;
    private IAudience? _audience;

    /// <summary>Whether a client has published one of the messages. Nobody waits for key events alone.</summary>
    public bool HasPublished { get; private set; }

    private Broker Broker => request.Transaction.Broker;

    /// <summary>Returns the number of receivers.</summary>
    public async ValueTask<long> PublishAsync(Topic channel, ReadOnlyMemory<byte> payload)
    {
        if (await AskAudienceAsync(audience => audience.CountReceiversAsync(channel)) is not { } receivers)
        {
            return 0;
        }

        Queue(new(channel.Copy(), payload.ToArray()));
        HasPublished = true;
        return receivers;
    }

    /// <summary>All commands of an attempt see the same subscribers.</summary>
    public ValueTask<T> AskAudienceAsync<T>(Func<IAudience, ValueTask<T>> ask) =>
        AskBrokerAsync(async token => await ask(_audience ??= await Broker.FindAudienceAsync(token)));

    /// <summary>A <see cref="StoreFailedException"/> is a failure of the storage, so the transaction waits or ends.</summary>
    public async ValueTask<T> AskBrokerAsync<T>(Func<CancellationToken, ValueTask<T>> ask)
    {
        return (await request.Calls.AskAsync(TryAsync, answer => answer.Result)).Value;

        async ValueTask<(WriteResult Result, T Value)> TryAsync(CancellationToken cancellationToken)
        {
            try
            {
                return (WriteResult.Ok, await ask(cancellationToken));
            }
            catch (StoreFailedException failure)
            {
                return (failure.Result, default!);
            }
        }
    }

    /// <summary>Call this after the commit. Returns an error if the transaction has done nothing but publish, and that may have failed.</summary>
    /// <param name="hasChangedKeys">Whether the transaction has committed more than a receipt.</param>
    public ValueTask<StorageError?> SendAsync(bool hasChangedKeys) =>
        _messages is not null && Broker.SendAsync(_messages) is var sending && HasPublished
            ? AwaitSendAsync(sending, hasChangedKeys)
            : default;

    public void QueueDelete(SessionKey key)
    {
        foreach (var message in Broker.Events.MessagesOfDelete(key))
        {
            Queue(message);
        }
    }

    /// <summary>Each key that was missing, or that is replaced without a read, may have expired.</summary>
    public async Task SendExpiredEventsAsync()
    {
        List<SessionKey> changed = [];
        foreach (var slot in request.Transaction.UsedSlots().Where(slot => slot.Basis is null))
        {
            if (slot.Change == ChangeKind.Check && !slot.StaysMissing)
            {
                Broker.Events.Expiries.MeetLater(slot.Key);
            }
            else
            {
                changed.Add(slot.Key);
            }
        }

        // A failure must not cost the client its write. If the storage is away, the commit finds that out.
        await (changed.Count == 0 ? Task.CompletedTask : Broker.Events.Expiries.MeetAsync(changed, request.Token)).ConfigureAwait(
            Continuations.Quietly
        );
    }

    private async ValueTask<StorageError?> AwaitSendAsync(Task<WriteResult> sending, bool hasChangedKeys)
    {
        await ((Task)sending.WaitAsync(request.Client.Stopped)).ConfigureAwait(Continuations.Quietly);
        var result = sending.IsCompleted ? await sending : StoreCalls.Stopped;

        // After a commit, the client needs its replies more than an error. The broker tells the operator of the loss.
        return result.Status == StoreStatus.Ok || hasChangedKeys ? null : new(StoreOperation.Write, result);
    }

    private void Queue(Message message)
    {
        request.Transaction.Hold(message.Size);
        (_messages ??= []).Add(message);
    }
}
