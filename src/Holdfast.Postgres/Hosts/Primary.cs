using Holdfast.Postgres.Connecting;

namespace Holdfast.Postgres.Hosts;

/// <summary>The host that gets requests.</summary>
/// <param name="Replaced">Is cancelled when a higher timeline is seen. No answer of this host counts after that.</param>
internal readonly record struct Primary(Server Server, long Timeline, CancellationToken Replaced);
