using Holdfast.Access;
using Holdfast.Observing;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>What the clients of an instance experience, for the status of its proxies.</summary>
/// <remarks>A probe needs no login. So where clients must log in, the report has no callers, addresses or paths.</remarks>
/// <param name="Problems">Why requests or connections fail now, in sentences.</param>
public sealed record ClientReport(UserReport? Users, IReadOnlyList<string>? Problems)
{
    /// <summary>Null from an instance that does not tell.</summary>
    public IReadOnlyList<Usage>? Passwords { get; init; }
}
