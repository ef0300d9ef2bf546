using Holdfast.Storage;

namespace Holdfast.Transactions;

/// <summary>How a client has named the expiry of a key, and what slack the commit gives to that expiry.</summary>
public readonly record struct ExpiryTerms
{
    /// <summary>True if the last renewal has named a time, and not a TTL.</summary>
    public bool IsAbsolute { get; init; }

    public ExpiryRole Role { get; init; }

    /// <summary>True if a command of this transaction has named the present expiry as a TTL.</summary>
    public bool HasNamedTtl { get; init; }

    /// <summary>True if the last command has only asked for a TTL, which <c>sessions.renewal_slack</c> may lengthen.</summary>
    public bool AllowsSlack { get; init; }

    /// <summary>The entry of another key whose expiry this key has taken over, if that expiry may include slack.</summary>
    public Entry? CopiedFrom { get; init; }

    /// <inheritdoc cref="Change.Slack"/>
    public SlackState Slack { get; init; }

    /// <inheritdoc cref="Change.GrantedTtlSeconds"/>
    public int GrantedTtlSeconds { get; init; }

    /// <summary>An expiry that may include slack already gets no more with a new value, or slack would add up over crashes.</summary>
    public Leeway Leeway =>
        Slack == SlackState.Barred || Role == ExpiryRole.Timer ? Leeway.None
        : Role == ExpiryRole.CheckedByFramework ? (Slack == SlackState.None ? Leeway.InAllWrites : Leeway.InRenewals)
        : IsAbsolute ? Leeway.None
        : Leeway.InRenewals;
}
