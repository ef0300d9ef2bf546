using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>The answer to <c>PROXY PROBE</c>, as JSON. Proxies and instances of different releases meet, so fields are only added.</summary>
/// <param name="Process">Random, and new with each start.</param>
public sealed record InstanceReport(string Process, string Version)
{
    /// <summary>The id of its storage; null until it has read one.</summary>
    public string? Storage { get; init; }

    /// <summary>The other processes that its storage lists; null for a storage that only one instance can open.</summary>
    public IReadOnlyList<string>? Peers { get; init; }

    /// <summary>Whether <see cref="Peers"/> is from a recent read; null without that list.</summary>
    public bool? HasRecentPeers { get; init; }

    /// <summary>Whether a recent read has found the instance's own row; null without <see cref="Peers"/>.</summary>
    public bool? IsListed { get; init; }

    public bool CanRead { get; init; }

    /// <inheritdoc cref="Storage.StoreState.LacksPrimary"/>
    public bool LacksPrimary { get; init; }

    /// <summary>How long a read of its storage usually takes.</summary>
    public long ReadMs { get; init; }

    /// <summary>Whether it is about to stop, or an operator has taken it out of use.</summary>
    public bool IsLeaving { get; init; }

    public bool HasFences { get; init; }

    /// <summary>Whether it stores and reads each <see cref="Receipt"/> that a proxy asks for.</summary>
    public bool HasReceipts { get; init; }

    /// <summary>What a write would get now, in microseconds; null for a storage without write timestamps.</summary>
    public long? Timestamp { get; init; }

    /// <summary>Its monotonic clock.</summary>
    public TimeSpan Uptime { get; init; }

    /// <summary>Whether the asking connection has no rights before AUTH.</summary>
    public bool NeedsLogin { get; init; }

    public long MaxValueBytes { get; init; }

    /// <summary>Always true. A proxy of 0.7.0 sends <see cref="ProxyProtocol.Client"/> only if the report says so.</summary>
    public bool TakesClientAddress { get; init; }

    /// <summary>Whether it knows <see cref="LoadReport"/>. 0.7.0 does not.</summary>
    public bool ReportsLoads { get; init; }

    /// <summary>Whether it knows <c>PROXY TRUNK</c>. 0.7.0 does not.</summary>
    public bool TakesTrunks { get; init; }

    public ClientReport? Clients { get; init; }

    /// <exception cref="JsonException">It is no report.</exception>
    public static InstanceReport Parse(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, InstanceReportJson.Default.InstanceReport)
            is { Process.Length: > 0, Version: not null } report
            ? report
            : throw new JsonException("The report names no process.");

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, InstanceReportJson.Default.InstanceReport);
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(InstanceReport))]
internal sealed partial class InstanceReportJson : JsonSerializerContext;
