namespace Holdfast.Watching.Stories;

/// <summary>The answer of <c>holdfast sessions why</c>. It contains no key and no value of a session.</summary>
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

    /// <summary>For a user of the index: the live sessions, and then those that have ended in the last week.</summary>
    public IReadOnlyList<SessionOfUser>? Sessions { get; init; }

    /// <summary>For such a user: false if the index may lack sessions.</summary>
    public bool? IsComplete { get; init; }
}

/// <param name="Summary">All of the following, in sentences.</param>
internal sealed record SessionOfUser(string Handle, string Summary)
{
    public string? Label { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? LastUsedAt { get; init; }

    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>Null if the session is live, or if the exact time is unknown.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>
    /// <c>logout</c>, <c>expiry</c>, <c>login</c>, <c>limit</c>, <c>application</c>, <c>operator</c>, <c>flush</c> or <c>unknown</c>. Null for a
    /// live session.
    /// </summary>
    public string? EndedBy { get; init; }
}
