using Holdfast.Storage;

namespace Holdfast.Engines.Features;

/// <summary>The engine makes a store from a backup: <c>holdfast restore</c>. The store is not open.</summary>
public interface IRestore
{
    /// <summary>Where the store is made, for messages.</summary>
    string Target { get; }

    /// <summary>Returns sentences about the logouts since the backup.</summary>
    /// <exception cref="IOException">The message explains the cause to an operator.</exception>
    Task<List<string>> RestoreAsync(RestoreRequest request, Action<CopyProgress> report, CancellationToken cancellationToken);
}

/// <param name="OldData">The store's earlier data folder, if the operator has named it.</param>
/// <param name="UndoesFlushes">True to bring back the keys of the databases that were flushed since the backup.</param>
public sealed record RestoreRequest(string Backup, RecoveryChoice Choice, string? OldData, bool UndoesFlushes);
