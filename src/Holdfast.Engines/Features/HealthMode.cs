using System.Text.Json.Serialization;

namespace Holdfast.Engines.Features;

/// <summary>The values of <c>health.mode</c> in the configuration.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<HealthMode>))]
public enum HealthMode
{
    /// <summary>Failing coordinators are ejected.</summary>
    [JsonStringEnumMemberName("act")]
    Act,

    /// <summary>Ejections are only reported.</summary>
    [JsonStringEnumMemberName("observe")]
    Observe,
}
