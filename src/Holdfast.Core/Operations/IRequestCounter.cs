namespace Holdfast.Operations;

/// <summary>Counts requests for the alerts and the objective, which judge both doors together.</summary>
public interface IRequestCounter
{
    /// <param name="operation"><see cref="Operation.None"/> for a request that was refused before it reached the storage.</param>
    void Count(Operation operation, Outcome outcome, TimeSpan duration);
}
