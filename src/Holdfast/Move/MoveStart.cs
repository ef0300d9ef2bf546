using System.Security.Cryptography;
using System.Text;
using Holdfast.Move.Old;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Begins a move in, unless that would hide sessions or undo logouts. One thread at a time may call it.</summary>
internal sealed class MoveStart(OldStore old, IEntryStore store, MoveRecord record, int databaseCount, TimeSpan timeout)
{
    private readonly EarlierMove _earlierMove = new(old);

    /// <summary>Returns the state of the move, which another instance may have begun first.</summary>
    /// <exception cref="StoreFailedException">The move cannot begin now.</exception>
    public async Task<MoveState> BeginAsync(CancellationToken stopping)
    {
        var server = await old.DescribeAsync();
        await DemandEmptyStoreAsync(stopping);
        if (await _earlierMove.FindObstacleAsync() is { } obstacle)
        {
            throw new StoreFailedException(obstacle) { IsPermanent = true };
        }

        if (server.IsHoldfast && await OldStorageId.ReadAsync(old, timeout, stopping) is { } id)
        {
            // The new storage continues the old one. With the same id, the proxies of the site use it without being asked.
            var inherit = OwnRecord.Put(RecordFamilies.StorageId.Key, Encoding.ASCII.GetBytes(id), endsAtMs: 0);
            (await new RecordStore(store).CommitAsync([inherit], stopping)).ThrowIfFailed();
        }

        MoveState first = new(
            RandomNumberGenerator.GetHexString(16, lowercase: true),
            old.Url.ToString(),
            MovePhase.Forwarding,
            store.NowMs
        )
        {
            Server = old.LastSeen,
        };
        return (
            await record.UpdateAsync(state => state is { HasSource: true } or { IsMovingOut: true } ? state : first, stopping)
        )!;
    }

    private async Task DemandEmptyStoreAsync(CancellationToken stopping)
    {
        for (var database = 0; database < databaseCount && store.Capabilities.Listing is { } listing; database++)
        {
            var (result, keys, _) = await listing.CountAsync(database, stopping);
            if (result.IsOkOrThrow() && keys > 0)
            {
                throw new StoreFailedException(
                    "a move needs an empty store, and this one has sessions. Choose an empty folder with --data, or an empty database. "
                        + "To delete these sessions instead, start without --from and run 'holdfast sessions end-all'"
                )
                {
                    IsPermanent = true,
                };
            }
        }
    }
}
