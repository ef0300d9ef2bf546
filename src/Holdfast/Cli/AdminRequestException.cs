namespace Holdfast.Cli;

/// <summary>A request to the admin listener failed for a reason that an operator can fix.</summary>
internal sealed class AdminRequestException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True if the same request may succeed later, because the server is down or starting.</summary>
    public bool MayPass { get; init; }
}
