using Holdfast.Storage;

namespace Holdfast.Engines.Features;

/// <summary>The engine saves what can be read of a damaged store: <c>holdfast repair</c>. The store is not open.</summary>
public interface IRepair
{
    /// <summary>Where the store is, for messages.</summary>
    string Target { get; }

    /// <summary>Examines the store, and blocks meanwhile. Returns null if it has changed nothing.</summary>
    /// <param name="decide">Gets the findings, if there are any, and returns whether to repair.</param>
    /// <exception cref="IOException">The message explains the cause to an operator.</exception>
    RepairResult? Run(RecoveryChoice choice, Func<RepairFindings, bool> decide, CancellationToken cancellationToken);
}

/// <param name="Doubt">Why the repair may undo logouts; null if it undoes none.</param>
public sealed record RepairFindings(IReadOnlyList<string> Damage, bool LosesWrites, string? Doubt);

/// <param name="OldFiles">The folder with the damaged files.</param>
/// <param name="Removed">The number of rescued keys that were removed again, for a logout or for the operator's choice.</param>
public sealed record RepairResult(string OldFiles, long Removed);
