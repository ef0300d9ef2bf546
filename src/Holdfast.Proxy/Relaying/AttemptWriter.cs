using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>Adds the commands of one attempt to a link, behind their window and their headers.</summary>
internal sealed class AttemptWriter(RelayContext context, Failover failover, WriteAges ages)
{
    /// <param name="count">So many of the pending commands form the attempt.</param>
    public void Write(Link link, int count)
    {
        var attempt = context.Burst.Pending[..count];
        foreach (var request in attempt)
        {
            request.Place = null;
        }

        RelayedCommand? announced = null;
        if (context.Burst.Repeat != Repeat.Freely && !failover.Fencing.IsDue)
        {
            failover.Fencing.AddWindow(link, failover.Instance, context.Burst.Pending.Length);
            if (failover.Instance.ClockOf(link) is { } clock)
            {
                announced = context.Burst.First;
                AddHeader(link, ages.BeginAttempt(attempt, clock));
                Amendment amendment = new(
                    ages.FactsOf(announced, link.Name),
                    failover.Receipts.Ask(attempt, link, failover.Instance),
                    announced.Uncertainty
                );
                if (amendment != default)
                {
                    AddHeader(link, AgeHeader.Amend(ages.AgeOf(announced), amendment));
                }
            }
        }

        foreach (var request in attempt)
        {
            if (announced is not null && (request.AgeFrom > announced.AgeFrom || request.Uncertainty != announced.Uncertainty))
            {
                announced = request;
                AddHeader(link, AgeHeader.Amend(ages.AgeOf(request), new(Uncertainty: request.Uncertainty)));
            }

            if (context.Services.Scripts.Expand(request, link) is { } expanded)
            {
                link.Add(expanded);
            }
            else
            {
                link.Add(request.Bytes.Span);
            }
        }
    }

    private static void AddHeader(Link link, AgeHeader header)
    {
        Span<byte> bytes = stackalloc byte[AgeHeader.Size];
        header.Write(bytes);
        link.Add(bytes);
    }
}
