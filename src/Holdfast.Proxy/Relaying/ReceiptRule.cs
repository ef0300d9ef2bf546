using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Proxying;

namespace Holdfast.Proxy.Relaying;

/// <summary>Where the <see cref="Receipt"/> of a command's last attempt has the command's reply.</summary>
/// <param name="WasInDoubt">Whether an earlier attempt without a receipt may have run the command.</param>
public readonly record struct ReceiptPlace(string Link, uint Attempt, int Index, bool WasInDoubt);

/// <summary>Decides which attempts ask for a <see cref="Receipt"/>, and what a receipt means for their commands. It does no I/O.</summary>
/// <remarks>When a link is lost, the <see cref="RepeatRule"/> first assumes the worst. Its errors stand if no receipt can be read.</remarks>
internal static class ReceiptRule
{
    /// <summary>A plain save is repeated instead, because a receipt would double its rows. PUBLISH has no commit of its own.</summary>
    /// <param name="queued">The client's open transaction before the first; null for none.</param>
    public static bool NeedsReceipt(ReadOnlySpan<RelayedCommand> attempt, IReadOnlyList<RelayedCommand>? queued)
    {
        var (stores, onlySaves) = (false, true);
        foreach (var request in attempt)
        {
            var operation = request.Command?.Operation;
            if (request.MayDelete && operation != Operation.Publish)
            {
                return true;
            }

            stores |= request.Repeat == Repeat.BehindFence;
            onlySaves &= operation == Operation.Write;
        }

        return stores
            && !onlySaves
            && attempt.Length > 1
            && RepeatRule.IfLost([.. attempt], queued, repeatsWrites: true) == Repeat.Never;
    }

    /// <summary>Whether the receipt of a command of this age cannot have expired, with a margin for the store's clock.</summary>
    public static bool CanBeTrusted(TimeSpan age) => age < Receipt.Ttl / 2;

    /// <summary>Gives the commands that have run their replies, and lets the others be sent again.</summary>
    /// <param name="receipt">The last one of the link, read after its fence was raised.</param>
    public static void Apply(ReadOnlySpan<RelayedCommand> pending, string link, Receipt receipt)
    {
        // A large read runs again. The other reads then do so too, so that none shows an older value than an earlier one.
        var isComplete = receipt.Replies.All(reply => !reply.IsEmpty);
        foreach (var request in pending)
        {
            if (request.Place is not { } place || place.Link != link)
            {
                continue;
            }

            if (place.Attempt != receipt.Attempt || place.Index >= receipt.Replies.Count)
            {
                (request.Error, request.IsInDoubt) = (null, place.WasInDoubt);
            }
            else if (
                receipt.Replies[place.Index] is { IsEmpty: false } reply
                && (isComplete || request.MayWrite || request.Error is not null)
            )
            {
                request.RecordedReply = reply;
            }
        }
    }
}
