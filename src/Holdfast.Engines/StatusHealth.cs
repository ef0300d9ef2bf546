using System.Text.Json.Serialization;

namespace Holdfast.Engines;

[JsonConverter(typeof(JsonStringEnumConverter<StatusHealth>))]
public enum StatusHealth
{
    /// <summary>All sessions are served. With Cassandra, one host may go down.</summary>
    [JsonStringEnumMemberName("healthy")]
    Healthy,

    /// <summary>Sessions can be read, but no host may go down, or writes fail or can be lost.</summary>
    [JsonStringEnumMemberName("degraded")]
    Degraded,

    [JsonStringEnumMemberName("unavailable")]
    Unavailable,
}
