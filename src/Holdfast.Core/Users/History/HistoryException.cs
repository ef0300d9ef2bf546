namespace Holdfast.Users.History;

/// <summary>The storage did not answer a question about the history. That is never "unknown".</summary>
internal sealed class HistoryException(string? reason) : Exception(reason);
