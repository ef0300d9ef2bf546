using Holdfast.Sessions;

namespace Holdfast.Postgres.Requests;

/// <summary>A request to apply changes together.</summary>
internal sealed class Commit(RowChange[] changes, Waiting waiting)
    : Request<WriteResult>(waiting, changes.Length, changes.Sum(change => (long)change.Key.Length + change.Entry.Length))
{
    public RowChange[] Changes => changes;

    public bool Flushes => changes is [{ Kind: ChangeKind.Flush }, ..];

    /// <summary>True if it needs no new space.</summary>
    public bool OnlyDeletes => Array.TrueForAll(changes, change => change.Kind is not (ChangeKind.Put or ChangeKind.Renew));
}
