using System.Text;
using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move.Remote;

/// <summary>The part of a commit that concerns large collections. A commit that was planned for the wrong store is a conflict.</summary>
internal static class RemoteCommit
{
    /// <summary>Whether only the store to which a move forwards can take these changes.</summary>
    public static bool NeedsOtherStore(Change[] changes) => Array.Exists(changes, change => change.Basis.Value is RemoteEntry);

    /// <summary>Whether the changes have read or write a root, whose pages only the own store has, or include a receipt.</summary>
    public static bool NeedsOwnStore(Change[] changes) =>
        Array.Exists(changes, change =>
            change.IsReceipt
            || change.EntryKind.IsPaged()
            || (change.Basis.Kind.IsPaged() && change.Basis.Value is not RemoteEntry)
        );

    /// <summary>The checks, the edits, and then the renames. The other changes follow those.</summary>
    /// <param name="sparePrefix">Begins names that no client uses. Several renames pass through such names, because they may form a ring.</param>
    public static List<OldStep> StepsOf(IReadOnlyList<Change> changes, string sparePrefix)
    {
        var edited = changes
            .Where(change => change.Edited is not null)
            .Select(put => (Entry: (RemoteEntry)put.Edited!, To: put.Key))
            .ToList();
        var renames = edited.Where(put => put.Entry.Key != put.To).Select(put => (From: put.Entry.Key, put.To)).ToList();
        if (renames.Count > 1)
        {
            var spares = renames
                .Select(
                    (rename, index) =>
                        Databases.KeyOf(
                            Databases.DatabaseOf(rename.To.Utf8.Span)!.Value,
                            Encoding.UTF8.GetBytes($"{sparePrefix}:{index}")
                        )
                )
                .ToList();
            renames = [.. renames.Select(rename => rename.From).Zip(spares), .. spares.Zip(renames.Select(rename => rename.To))];
        }

        return
        [
            .. changes.SelectMany(change => (change.Basis.Value as RemoteEntry)?.Checks ?? []),
            .. edited.SelectMany(put => put.Entry.Edits),
            .. renames.Select(rename => new OldStep(StepRole.Edit, rename.From, "RENAME", Databases.NameOf(rename.To).ToArray())),
        ];
    }
}
