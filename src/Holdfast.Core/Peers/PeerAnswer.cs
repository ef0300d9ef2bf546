using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Peers;

/// <summary>All that travels between instances.</summary>
/// <param name="Id">As in the <see cref="InstanceRow"/> of the instance that answers, and so is the place.</param>
public sealed record PeerAnswer(string Id, string Place, PeerState State)
{
    /// <summary>With this header, <c>/readyz</c> gives a peer's answer. A path of its own could hide a session of that name.</summary>
    public const string Header = "Holdfast-Peer";

    /// <summary>Whether requests of the instance's own clients fail.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ClientsFail { get; init; }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(PeerAnswer))]
[JsonSerializable(typeof(List<InstanceRow>))]
public sealed partial class PeerJson : JsonSerializerContext;
