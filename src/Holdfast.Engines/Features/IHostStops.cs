using System.Text.Json.Serialization;

namespace Holdfast.Engines.Features;

/// <summary>The engine decides whether a host of its open store may stop: <c>holdfast ok-to-stop</c>.</summary>
public interface IHostStops
{
    /// <summary>After a yes, no other host gets one until this host is back.</summary>
    Task<StopAnswer> ClearAsync(string host, CancellationToken cancellationToken);

    /// <summary>Ends the clearance of a host that will not restart after all.</summary>
    Task<StopAnswer> WithdrawAsync(string host, CancellationToken cancellationToken);
}

/// <param name="Reason">One sentence for the operator, without the verdict.</param>
public sealed record StopAnswer(StopVerdict Verdict, string Reason)
{
    /// <summary>Problems that an operator should know about, but that do not forbid a restart.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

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
