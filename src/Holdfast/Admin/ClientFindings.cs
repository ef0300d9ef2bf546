using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Watching;

namespace Holdfast.Admin;

/// <summary>Findings about what clients experience. An instance and a proxy have the same ones.</summary>
internal static class ClientFindings
{
    private const int MaxRefusals = 3;

    public static IEnumerable<Finding> OfUsers(UserReport? users)
    {
        if (users?.Loss is { } loss)
        {
            yield return loss.IsActive
                ? new(loss.Cause == UserLoss.Inferred ? Impact.Warning : Impact.UsersLost, loss.Summary)
                : new(Impact.Warning, $"Within the last hour: {loss.Summary}");
        }

        if (users?.Suspicion is { } suspicion)
        {
            yield return new(Impact.Warning, suspicion.Summary);
        }
    }

    /// <param name="addresses">As <see cref="Applications.ListLockedOut"/>.</param>
    public static IEnumerable<Finding> OfLockedOut(IEnumerable<string> addresses)
    {
        const string Problem =
            "used to be admitted, and is now refused again and again, so its pages fail. Give it the present password or token, or add its old one again.";
        return addresses
            .Take(MaxRefusals)
            .Select(address => new Finding(Impact.ClientsFail, $"The application at {address} {Problem}")
            {
                PublicText = $"An application {Problem}",
            });
    }

    /// <param name="writers">As <see cref="RefusedWriters.Read"/>.</param>
    public static IEnumerable<Finding> OfWriters(IEnumerable<(string Address, Refusal Refusal)> writers) =>
        from writer in writers.Take(MaxRefusals)
        let problem = $"{writer.Refusal.Harm}: {writer.Refusal.Cause}. {writer.Refusal.Remedy}"
        select new Finding(Impact.ClientsFail, $"The application at {writer.Address} {problem}")
        {
            PublicText = $"An application {problem}",
        };

    /// <param name="share">As <see cref="Transactions.Logouts.ReusedIds.ReadShare"/>.</param>
    public static IEnumerable<Finding> OfReusedIds(double share)
    {
        var text =
            $"sessions.final_logout has dropped writes after {share:P0} of the recent logouts. They look like new logins under the old session id, "
            + "which fail. Let the application take a new id after a logout, or remove its prefix from sessions.final_logout_prefixes.";
        return share < 0.1 ? [] : [new(share < 0.5 ? Impact.Warning : Impact.ClientsFail, text) { PublicText = text }];
    }

    /// <param name="recurring">As <see cref="Refusals.ReadRecurring"/>.</param>
    public static IEnumerable<Finding> Of(Lockout? lockout, IEnumerable<RefusalReport> recurring)
    {
        var refused = recurring.Take(MaxRefusals).Select(Describe);
        return lockout is null ? refused : refused.Prepend(Describe(lockout));
    }

    private static Finding Describe(Lockout lockout)
    {
        const string Remedy = "Restart the program that leaks connections, or raise that setting.";
        var cause = $"New connections are refused, because {lockout.Setting} ({lockout.Limit}) is reached.";
        var holder = $"{lockout.Held} connections are from {lockout.Holder}.";
        return lockout is { IsByStrangers: true, Stranger: var (stranger, held) }
            ? new(
                Impact.Warning,
                $"{cause} {holder} {Remedy} {stranger} has most of the unauthenticated connections ({held}). "
                    + "Block that address in the firewall, unless it is your application, a proxy, an instance or a load balancer."
            )
            : new(Impact.ClientsFail, $"{cause} {holder} {Remedy}") { PublicText = $"{cause} {Remedy}" };
    }

    private static Finding Describe(RefusalReport report)
    {
        var (kind, cause, remedy) = report.Refusal;
        var anonymousCause = kind == RefusalKind.Right ? "its caller lacks a right" : cause;
        return new(Impact.ClientsFail, $"A request from {report.LastClient} is refused again and again: {cause}. {remedy}")
        {
            PublicText = $"A request is refused again and again: {anonymousCause}. {remedy}",
        };
    }
}
