namespace Holdfast.Engines.Features;

/// <summary>The engine copies its open store to a folder while it serves: <c>holdfast backup</c>.</summary>
internal interface IBackup
{
    /// <param name="directory">An absolute path that is absent or empty.</param>
    /// <exception cref="IOException">The message explains the cause to an operator.</exception>
    Task BackUpAsync(string directory, CancellationToken cancellationToken);
}
