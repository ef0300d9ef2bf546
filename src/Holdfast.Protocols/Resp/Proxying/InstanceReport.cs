using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>The answer to <c>PROXY PROBE</c>, as JSON. Proxies and instances of different releases meet, so fields are only added.</summary>
/// <param name="Process">Random, and new with each start. Empty for a server without the command.</param>
public sealed record InstanceReport(string Process, string Version)
{
    /// <summary>What a proxy assumes of a server that answers, and does not know the command.</summary>
    public static InstanceReport OfOldRelease { get; } = new("", "0.3.0 or older") { CanRead = true };

    [JsonIgnore]
    public bool IsOldRelease => Process.Length == 0;

    /// <summary>The id of its storage; null until it has read one.</summary>
    public string? Storage { get; init; }

    /// <summary>The other processes that its storage lists; null for a storage that only one instance can open.</summary>
    public IReadOnlyList<string>? Peers { get; init; }

    /// <summary>Whether <see cref="Peers"/> is from a recent read. 0.4.0 does not tell.</summary>
    public bool? HasRecentPeers { get; init; }

    /// <summary>Whether a recent read has found the instance's own row. 0.4.0 does not tell.</summary>
    public bool? IsListed { get; init; }

    public bool CanRead { get; init; }

    /// <inheritdoc cref="Storage.StoreState.LacksPrimary"/>
    public bool LacksPrimary { get; init; }

    /// <summary>How long a read of its storage usually takes. 0.4.0 does not tell.</summary>
    public long? ReadMs { get; init; }

    /// <summary>Whether it is about to stop, or an operator has taken it out of use.</summary>
    public bool IsLeaving { get; init; }

    public bool HasFences { get; init; }

    /// <summary>Whether it stores and reads each <see cref="Receipt"/> that a proxy asks for. 0.5.0 does not.</summary>
    public bool HasReceipts { get; init; }

    /// <summary>What a write would get now, in microseconds; null for a storage without write timestamps.</summary>
    public long? Timestamp { get; init; }

    /// <summary>Its monotonic clock. Null up to 0.4.0, which takes no <see cref="AgeHeader"/>.</summary>
    public TimeSpan? Uptime { get; init; }

    /// <summary>Whether the asking connection has no rights before AUTH.</summary>
    public bool NeedsLogin { get; init; }

    public long? MaxValueBytes { get; init; }

    /// <summary>Whether it knows <see cref="ProxyProtocol.Client"/>. 0.4.0 does not.</summary>
    public bool TakesClientAddress { get; init; }

    /// <summary>Whether it knows <see cref="LoadReport"/>. 0.7.0 does not.</summary>
    public bool ReportsLoads { get; init; }

    /// <summary>0.4.0 does not tell.</summary>
    public ClientReport? Clients { get; init; }

    /// <exception cref="JsonException">It is no report.</exception>
    public static InstanceReport Parse(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, InstanceReportJson.Default.InstanceReport)
            is { Process.Length: > 0, Version: not null } report
            ? report
            : throw new JsonException("The report names no process.");

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, InstanceReportJson.Default.InstanceReport);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(InstanceReport))]
internal sealed partial class InstanceReportJson : JsonSerializerContext;
