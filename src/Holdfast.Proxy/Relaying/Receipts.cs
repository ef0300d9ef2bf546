using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>Asks for the receipts of one client's attempts, and reads that of a lost link. The <see cref="ReceiptRule"/> decides.</summary>
internal sealed class Receipts(RelayContext context)
{
    /// <summary>Each refusal costs the client its link and its watches, so the next attempts do not ask.</summary>
    private static readonly TimeSpan s_pauseAfterRefusal = TimeSpan.FromSeconds(10);

    private long? _refusedAt;

    private TimeProvider Time => context.Services.Time;

    /// <summary>Returns <see cref="Amendment.ReceiptNumber"/> for the commands that a link is about to get.</summary>
    public uint Ask(ReadOnlySpan<RelayedCommand> attempt, Link link, ProxiedInstance instance)
    {
        var isPaused = _refusedAt is { } refusedAt && Time.GetElapsedTime(refusedAt) < s_pauseAfterRefusal;
        if (isPaused || !instance.HasReceipts || !ReceiptRule.NeedsReceipt(attempt, context.Client.Queued))
        {
            return 0;
        }

        var number = link.NumberAttempt();
        for (var index = 0; index < attempt.Length; index++)
        {
            attempt[index].Place = new(link.Name, number, index, attempt[index].IsInDoubt);
        }

        return number;
    }

    public void NoteRefused() => _refusedAt = Time.GetTimestamp();

    /// <summary>Settles the commands of a lost link whose fence is raised.</summary>
    /// <exception cref="IOException">The new link has ended.</exception>
    public async Task ReadAsync(string lost, Link link, CancellationToken cancellationToken)
    {
        if (!Array.Exists(context.Burst.Pending.ToArray(), request => request.Place?.Link == lost))
        {
            return;
        }

        var reply = await link.AskAsync(ProxyProtocol.Receipt(lost), cancellationToken);
        if (
            Receipt.Decode(ReplyScanner.StringIn(reply)?.ToArray()) is { } receipt
            && ReceiptRule.CanBeTrusted(Time.GetElapsedTime(context.Burst.First.ArrivedAt))
        )
        {
            ReceiptRule.Apply(context.Burst.Pending, lost, receipt);
        }
    }
}
