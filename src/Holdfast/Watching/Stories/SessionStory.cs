namespace Holdfast.Watching.Stories;

/// <summary>The answer of <c>holdfast sessions why</c>. It contains no key and no value.</summary>
/// <param name="State"><c>live</c>, <c>expired</c>, <c>deleted</c>, <c>flushed</c> or <c>unknown</c>.</param>
/// <param name="Notes">Further sentences, such as one about a failed request.</param>
internal sealed record SessionStory(string State, string Summary, IReadOnlyList<string> Notes)
{
    public int? Database { get; init; }

    /// <summary>Null unless it is live and has a TTL.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    public int? TtlSeconds { get; init; }

    /// <summary>Who has deleted or flushed it.</summary>
    public string? By { get; init; }

    /// <summary>When a request for it last failed, or took a second or longer.</summary>
    public DateTimeOffset? FailedAt { get; init; }

    /// <summary>The other databases in which it is live.</summary>
    public IReadOnlyList<int>? OtherDatabases { get; init; }
}
