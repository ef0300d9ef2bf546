using System.Text.Json.Serialization;

namespace Holdfast.Admin;

/// <summary>The request to end sessions, and the answer when they have ended.</summary>
/// <param name="Database">Null for all databases. It must be written, so that a mistake cannot end more than was meant.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record EndAllRequest([property: JsonRequired, JsonIgnore(Condition = JsonIgnoreCondition.Never)] int? Database)
{
    /// <summary>What it ends, for a person.</summary>
    public string Describe() => Database is { } one ? $"all sessions of database {one}" : "all sessions";
}
