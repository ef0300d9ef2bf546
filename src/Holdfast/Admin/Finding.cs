namespace Holdfast.Admin;

/// <summary>One fact about an instance or a proxy. Only the <see cref="StatusRule"/> turns findings into a state.</summary>
/// <param name="Text">Sentences with the cause and the remedy.</param>
internal sealed record Finding(Impact Impact, string Text)
{
    /// <summary>The text without callers, addresses and paths, for a client that has not logged in. Null to tell it nothing.</summary>
    public string? PublicText { get; init; }
}
