using Holdfast.Postgres.Hosts;
using Holdfast.Sessions;

namespace Holdfast.Postgres.Requests;

/// <summary>Knows why writes fail, if they do. Thread-safe.</summary>
internal sealed class WriteHealth(HostWatch hosts)
{
    public const string NoStandby =
        "the primary waits for a synchronous standby that does not confirm commits. "
        + "Start the standby, or clear synchronous_standby_names on the primary";

    private volatile string? _lastFailure;

    /// <param name="hasValues">Deletes succeed on a full disk too, so their success shows nothing.</param>
    public void Note(WriteResult batch, bool hasValues)
    {
        if (batch.Status != StoreStatus.Ok || hasValues)
        {
            _lastFailure = batch.Reason;
        }
    }

    public string? FindProblem() => hosts.Replication is { LacksStandby: true } ? NoStandby : _lastFailure;
}
