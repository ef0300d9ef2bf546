namespace Holdfast.Configuration;

/// <summary>Which keys are sessions. An empty list allows all, and with two empty lists Holdfast guesses.</summary>
internal sealed class SessionKeyOptions
{
    public IReadOnlyList<string> Prefixes = [];

    /// <summary>Each is the number of a database.</summary>
    public IReadOnlyList<string> Databases = [];
}
