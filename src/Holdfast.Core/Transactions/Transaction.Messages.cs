using Holdfast.Messaging;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Threading;
using Holdfast.Transactions.Running;

namespace Holdfast.Transactions;

/// <content>
/// The messages and key events of a transaction. An attempt only collects them, because it may run again. They take effect
/// after its commit, so a subscriber that reads a key sees the change that the message tells of.
/// </content>
internal sealed partial class Transaction
{
    private List<Message>? _messages;
    private IAudience? _audience;

    /// <summary>Whether a client has published one of the messages. Nobody waits for key events alone.</summary>
    private bool _hasPublished;

    /// <summary>Whether the commit only keeps a proxy from sending the messages twice. Its receipt must not say that they have left.</summary>
    public bool OnlyPublishes { get; private set; }

    private Broker Broker => service.Broker;

    /// <summary>Returns the number of receivers.</summary>
    public async ValueTask<long> PublishAsync(Topic channel, ReadOnlyMemory<byte> payload)
    {
        if (await AskAudienceAsync(audience => audience.CountReceiversAsync(channel)) is not { } receivers)
        {
            return 0;
        }

        Queue(new(channel.Copy(), payload.ToArray()));
        _hasPublished = true;
        return receivers;
    }

    /// <summary>All commands of an attempt see the same subscribers.</summary>
    public ValueTask<T> AskAudienceAsync<T>(Func<IAudience, ValueTask<T>> ask) =>
        AskBrokerAsync(async token => await ask(_audience ??= await Broker.FindAudienceAsync(token)));

    /// <summary>A <see cref="StoreFailedException"/> is a failure of the storage, so the transaction waits or ends.</summary>
    public async ValueTask<T> AskBrokerAsync<T>(Func<CancellationToken, ValueTask<T>> ask)
    {
        return (await Calls.AskAsync(TryAsync, answer => answer.Result)).Value;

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
    public ValueTask<StorageError?> SendMessagesAsync() =>
        _messages is not null && Broker.SendAsync(_messages) is var sending && _hasPublished ? AwaitSendAsync(sending) : default;

    private async ValueTask<StorageError?> AwaitSendAsync(Task<WriteResult> sending)
    {
        await ((Task)sending.WaitAsync(runner.Client.Stopped)).ConfigureAwait(Continuations.Quietly);
        var result = sending.IsCompleted ? await sending : StoreCalls.Stopped;

        // After a commit, the client needs its replies more than an error. The broker tells the operator of the loss.
        return result.Status == StoreStatus.Ok || (HasSentCommit && !OnlyPublishes) ? null : new(StoreOperation.Write, result);
    }

    private void NoteDelete(SessionKey key)
    {
        if (Broker.Events.Classes.SendsDel)
        {
            foreach (var message in Broker.Events.MessagesOfDelete(key))
            {
                Queue(message);
            }
        }
    }

    private void Queue(Message message)
    {
        Hold(message.Size);
        (_messages ??= []).Add(message);
    }

    /// <summary>Each key that was missing, or that is replaced without a read, may have expired.</summary>
    private async Task SendExpiredEventsAsync()
    {
        List<SessionKey> changed = [];
        foreach (var slot in _slots.All.ToArray().Where(slot => slot is { IsUsed: true, Basis: null }))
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
        await (changed.Count == 0 ? Task.CompletedTask : Broker.Events.Expiries.MeetAsync(changed, runner.Token)).ConfigureAwait(
            Continuations.Quietly
        );
    }
}
