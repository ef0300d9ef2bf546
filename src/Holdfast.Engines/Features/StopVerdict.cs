using System.Text.Json.Serialization;

namespace Holdfast.Engines.Features;

[JsonConverter(typeof(JsonStringEnumConverter<StopVerdict>))]
public enum StopVerdict
{
    [JsonStringEnumMemberName("yes")]
    Yes,

    /// <summary>Later, the answer may be yes.</summary>
    [JsonStringEnumMemberName("not now")]
    NotNow,

    /// <summary>The storage does not answer, so nobody knows.</summary>
    [JsonStringEnumMemberName("cannot tell")]
    Unknown,

    /// <summary>Never, or this instance cannot know.</summary>
    [JsonStringEnumMemberName("no")]
    No,
}
