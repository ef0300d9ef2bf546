using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <content>Large collections. One instance uploads the pages, and then one commit stores the root and the mark.</content>
internal sealed partial class Arrivals
{
    public static StoreFailedException NoRoom() =>
        new("the disk has no room for a large collection of the old store: free space", StoreStatus.OutOfSpace);

    private bool ComesInParts(OldEntry entry) => entry.IsLarge && intake.Pages is not null;

    /// <summary>The shared copy has a ticket of its own, and reads the entry again under that ticket.</summary>
    private Task SettleLargeAsync(SessionKey borrowed) => old.Copies.RunAsync(borrowed, key => Ticket.RunAsync(async ticket =>
            {
                await ClaimAsync(Databases.DatabaseOf(key.Utf8.Span)!.Value, _marks.Of(key), ticket, guards =>
                    CopyItemsAsync(key, guards)
                );
                return true;
            }));

    private async Task CopyItemsAsync(SessionKey key, Change[] guards)
    {
        if (await FetchAsync(key, intake.Whole) is not { } found)
        {
            return;
        }

        var entry = await intake.MeasureAsync(old, key, found, needsFence: true);
        if (store.Capabilities.FreeSpace?.BytesForValues < SpaceCheck.Estimate(1, [SpaceCheck.BytesOf(entry, intake)]))
        {
            throw NoRoom();
        }

        var changes =
            intake.FindObstacle(key, entry) is not null || await ExistsAsync(key) ? []
            : entry.IsLarge ? await ImportUnder(_marks.Of(key), guards).ReadItemsAsync(key, entry)
            : [PutOf(key, entry)];
        if (!await TryCommitAsync([.. changes, Marks.Put(_marks.Of(key), entry.EndsAtMs, Condition.Absent), .. guards]))
        {
            throw PageCalls.Interrupted();
        }
    }

    /// <summary>The pages keep their keys. The guards stop a late copier, which would overwrite pages that clients have changed.</summary>
    private Task CopySealedRootAsync(int database, long cursor, SealedEntry root, ISealedImport import, Change[] ticket)
    {
        var mark = _marks.Of(database, root.Name);
        return ClaimAsync(database, mark, ticket, async guards =>
        {
            Change[] changes =
            [
                .. await ImportUnder(mark, guards).ReadSealedAsync(database, cursor, root, import.CollectionOf(root)!.Value),
                Marks.Put(mark, root.EndsAtMs, Condition.Absent),
                .. guards,
            ];

            // If the changes succeed without the root, its key has been copied by name.
            if (
                !(await import.ImportAsync(database, [root], changes, CancellationToken.None)).IsOkOrThrow()
                && !await TryCommitAsync(changes)
            )
            {
                throw PageCalls.Interrupted();
            }
        });
    }

    private CollectionImport ImportUnder(SessionKey mark, Change[] guards) =>
        new(old, intake, new(store, [Marks.Absent(mark), .. guards]));

    /// <param name="copy">Gets the conditions for each of its commits.</param>
    private Task ClaimAsync(int database, SessionKey mark, Change[] ticket, Func<Change[], Task> copy) =>
        new CopyClaim(Marks.ClaimOf(mark), store, old.Time).RunAsync(
            async () => await ExistsAsync(mark) || await IsClosedAsync(database),
            isHeld => copy([isHeld, IsOpen(database), .. ticket])
        );
}
