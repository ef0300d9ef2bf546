using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Knows why writes fail, if they do. Thread-safe.</summary>
internal sealed class WriteHealth(HostWatch hosts)
{
    public const string NoStandby =
        "the primary waits for a synchronous standby that does not confirm commits. "
        + "Start the standby. Only without Patroni, and if no instance has postgres.standby_reads, "
        + "you can clear synchronous_standby_names on the primary";

    private const string ReadOnly =
        "the primary is read-only for Holdfast's user. Providers do that when its disk is nearly full, and in a blue/green "
        + "switch. Turn default_transaction_read_only off, or point the name at the new server";

    /// <summary>Some writes succeed on a full disk, so only a time without a refusal shows that it has room.</summary>
    private static readonly TimeSpan s_fullFor = TimeSpan.FromMinutes(5);

    private volatile string? _lastFailure;
    private long _fullUntilTicks;
    private volatile HostAnswer? _confirmedBy;

    public bool IsDiskFull => hosts.Now.Ticks < Volatile.Read(ref _fullUntilTicks);

    /// <param name="hasValues">Deletes succeed on a full disk too, so their success shows nothing.</param>
    public void Note(WriteResult batch, bool hasValues)
    {
        if (batch.Status != StoreStatus.Ok || hasValues)
        {
            _lastFailure = batch.Reason;
        }

        if (batch.Status == StoreStatus.OutOfSpace)
        {
            Volatile.Write(ref _fullUntilTicks, (hosts.Now + s_fullFor).Ticks);
        }
    }

    public void NoteConfirmed(HostAnswer primary) => _confirmedBy = primary;

    /// <summary>A restart makes the commits visible that have waited for a standby. The next confirmed commit confirms them too.</summary>
    public bool MayShowUnconfirmed(HostAnswer primary) =>
        _confirmedBy?.StartedAt != primary.StartedAt
        || _confirmedBy.Timeline != primary.Timeline
        || primary.Replication.LacksStandby;

    public string? FindProblem() =>
        hosts.PrimaryAnswer switch
        {
            { IsReadOnly: true } => ReadOnly,
            { Replication.LacksStandby: true } => NoStandby,
            _ => _lastFailure,
        };
}
