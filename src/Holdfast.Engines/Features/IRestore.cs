namespace Holdfast.Engines.Features;

/// <summary>The engine makes a store from a backup: <c>holdfast restore</c>. The store is not open.</summary>
internal interface IRestore
{
    /// <summary>Where the store is made, for messages.</summary>
    string Target { get; }

    /// <exception cref="IOException">The message explains the cause to an operator.</exception>
    Task RestoreAsync(string directory, Action<CopyProgress> report, CancellationToken cancellationToken);
}
