namespace Holdfast.Engines.Features;

/// <summary>The engine saves what can be read of a damaged store: <c>holdfast repair</c>. The store is not open.</summary>
internal interface IRepair
{
    /// <summary>Where the store is, for messages.</summary>
    string Target { get; }

    /// <summary>Examines the store, and blocks meanwhile. Returns the folder with the damaged files; null if it has changed nothing.</summary>
    /// <param name="decide">Gets the findings, if there are any, and returns whether to repair.</param>
    /// <exception cref="IOException">The message explains the cause to an operator.</exception>
    string? Run(Func<IReadOnlyList<(string Text, bool LosesWrites)>, bool> decide, CancellationToken cancellationToken);
}
