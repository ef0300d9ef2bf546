using System.Text.Json.Serialization;

namespace Holdfast.Engines.Postgres;

/// <summary>A host was cleared to stop. No other host is cleared until this one has started again.</summary>
/// <param name="Host">Its address with its port.</param>
/// <param name="StartedAt">The start of its server at that time; null if it did not answer.</param>
internal sealed record StandbyClaim(string Host, DateTimeOffset? StartedAt, DateTimeOffset At);

[JsonSerializable(typeof(StandbyClaim))]
internal sealed partial class StandbyClaimJson : JsonSerializerContext;
