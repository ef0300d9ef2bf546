using System.Text.Json.Serialization;

namespace Holdfast.Engines.Cassandra;

/// <summary>A host was cleared to stop. No other host is cleared until this one has started again and reaches a quorum.</summary>
/// <param name="Host">Its address with its port. A reinstalled host keeps it.</param>
/// <param name="Generation">Its <c>gossip_generation</c> at that time: the time of its last start, in seconds since 1970.</param>
/// <param name="HostId">A host that returns with a new address keeps it. Null in a clearance of an older Holdfast.</param>
internal sealed record StopClaim(string Host, long Generation, DateTimeOffset At, Guid? HostId = null);

[JsonSerializable(typeof(StopClaim))]
internal sealed partial class StopClaimJson : JsonSerializerContext;
