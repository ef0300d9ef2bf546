using System.Net;
using Holdfast.Options;

namespace Holdfast.Limiting;

/// <summary>A limit of connections that keeps new clients out.</summary>
/// <remarks>
/// A refused connection has had no chance to log in, so the holders of the open connections decide whether strangers are the
/// cause. If probes without a login hold over a tenth of the limit, an application's leak is only a warning.
/// </remarks>
/// <param name="Holder">The address that has most connections.</param>
/// <param name="Held">How many that address has.</param>
/// <param name="IsByStrangers">True if the clients that have logged in would leave room.</param>
public sealed record Lockout(string Setting, int Limit, string Holder, int Held, bool IsByStrangers)
{
    /// <summary>The address that has most connections without a login, and their number. Null if all clients have logged in.</summary>
    public (string Holder, int Held)? Stranger { get; init; }

    /// <summary>Returns null if there is room. A lockout by strangers never hides another one.</summary>
    /// <param name="hasRefusedLately">A limit that is nearly reached then counts too, because its last places come and go.</param>
    public static Lockout? Find(
        IReadOnlyCollection<(IPAddress? Client, bool IsLoggedIn)> open,
        LimitsOptions limits,
        bool hasRefusedLately
    )
    {
        return open.Where(one => one.Client is not null)
            .GroupBy(one => one.Client)
            .Select(own => Check("limits.max_connections_per_client", limits.MaxConnectionsPerClient, [.. own]))
            .Prepend(Check("limits.max_connections", limits.MaxConnections, open))
            .OfType<Lockout>()
            .MinBy(lockout => lockout.IsByStrangers);

        Lockout? Check(string setting, int limit, IReadOnlyCollection<(IPAddress? Client, bool IsLoggedIn)> counted)
        {
            // Peers, load balancers and the probes of proxies take some places, and never log in.
            var nearlyAll = Math.Max((limit / 2) + 1, limit - Math.Max(2, limit / 10));
            if (counted.Count < (hasRefusedLately ? nearlyAll : limit))
            {
                return null;
            }

            var isByStrangers = counted.Count(one => one.IsLoggedIn) < nearlyAll;
            var (holder, held) = FindLargestHolder(counted)!.Value;
            return new(setting, limit, holder, held, isByStrangers)
            {
                Stranger = FindLargestHolder(counted.Where(one => !one.IsLoggedIn)),
            };
        }
    }

    private static (string Holder, int Held)? FindLargestHolder(IEnumerable<(IPAddress? Client, bool IsLoggedIn)> open) =>
        open.GroupBy(one => one.Client).MaxBy(own => own.Count()) is { } most ? (Refusals.NameOf(most.Key), most.Count()) : null;
}
