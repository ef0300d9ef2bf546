using Holdfast.Messaging;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Move.Old;

/// <summary>One subscriber's connection to the old store. With one for each, the old store counts all subscribers right.</summary>
/// <param name="wantsKeyEvents">False after the change-over, when the keys of the old store expire without meaning.</param>
internal sealed class OldSubscription(RespClient link, Subscriber subscriber, Func<bool> wantsKeyEvents)
{
    private readonly Lock _lock = new();
    private (int Left, TaskCompletionSource Done)? _unconfirmed;
    private IOException? _failure;

    /// <summary>Completes when the old store has confirmed all changes. One call at a time.</summary>
    /// <exception cref="IOException">The link has ended.</exception>
    public async Task ChangeAsync(IReadOnlyCollection<KeyValuePair<Topic, bool>> changes, CancellationToken cancellationToken)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _unconfirmed = _failure is null ? (changes.Count, done) : throw _failure;
        }

        await link.SendAsync(changes.Select(CommandOf), cancellationToken);
        await done.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Hands the subscriber its messages until the link ends. Returns the reason, and closes the link.</summary>
    public async Task<string> ReceiveAsync(CancellationToken ended)
    {
        try
        {
            while (true)
            {
                Accept(
                    ReplyScanner
                        .ItemsOf(await link.ReadSuccessAsync(ended))
                        .ConvertAll(item => ReplyScanner.StringIn(item)?.ToArray() ?? [])
                );
            }
        }
        catch (Exception end) when (end is IOException or OperationCanceledException or ObjectDisposedException)
        {
            lock (_lock)
            {
                _failure = end as IOException ?? new IOException("it is no longer the primary");
                _unconfirmed?.Done.TrySetException(_failure);
                return _failure.Message;
            }
        }
        finally
        {
            link.Dispose();
        }
    }

    private static Arguments CommandOf(KeyValuePair<Topic, bool> change) =>
        new([Arguments.Of(SubscriptionNames.Of(change.Key.Kind, change.Value))[0], change.Key.Name]);

    private void Accept(List<byte[]> items)
    {
        Delivery? delivery = items switch
        {
            [var kind, var channel, var payload] when kind.SequenceEqual("message"u8) => Of(
                new(TopicKind.Channel, channel),
                payload
            ),
            [var kind, var channel, var payload] when kind.SequenceEqual("smessage"u8) => Of(
                new(TopicKind.ShardChannel, channel),
                payload
            ),
            [_, var pattern, var channel, var payload] => Of(new(TopicKind.Channel, channel), payload) with
            {
                Topic = new(TopicKind.Pattern, pattern),
            },
            _ => null,
        };
        if (delivery is not { } found)
        {
            Confirm();
        }
        else if (KeyEvent.KeyIn(found.Message) is null || (wantsKeyEvents() && KeyEvent.IsOffered(found.Message)))
        {
            // A program that needs other events finds out while its servers can still go back.
            subscriber.Add(found);
        }

        static Delivery Of(Topic channel, byte[] payload) => new(channel, new(channel, payload));
    }

    private void Confirm()
    {
        lock (_lock)
        {
            if (_unconfirmed is var (left, done))
            {
                _unconfirmed = left > 1 ? (left - 1, done) : null;
                _ = left > 1 || done.TrySetResult();
            }
        }
    }
}
