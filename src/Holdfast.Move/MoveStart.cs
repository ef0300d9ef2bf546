using System.Security.Cryptography;
using System.Text;
using Holdfast.Move.Old;
using Holdfast.Records;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>Begins a move in, unless that would hide sessions or undo logouts. One thread at a time may call it.</summary>
internal sealed class MoveStart(OldStore old, IEntryStore store, MoveRecord record, int databaseCount, TimeSpan timeout)
{
    private const int KeysPerPage = 2_000;

    /// <summary>The marker that has stopped the last attempt. While it exists, the old store need not be scanned again.</summary>
    private string? _marker;

    /// <summary>Returns the state of the move, which another instance may have begun first.</summary>
    /// <exception cref="StoreFailedException">The move cannot begin now.</exception>
    public async Task<MoveState> BeginAsync(CancellationToken stopping)
    {
        var server = await old.DescribeAsync();
        await DemandEmptyStoreAsync(stopping);
        await DemandUnmovedSourceAsync();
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

    private static async Task<string?> ScanForFenceAsync(OldConnection redis)
    {
        // The pattern has the exact form of a fence. So the message quotes no key of a client, which could be a credential.
        var pattern = $"holdfast:moved:{string.Concat(Enumerable.Repeat("[0-9a-f]", 16))}";
        var cursor = "0";
        do
        {
            var page = await redis.ExecuteAsync(0, "SCAN", cursor, "MATCH", pattern, "COUNT", KeysPerPage);
            if (page[1].Length > 0)
            {
                return (string?)page[1][0];
            }

            cursor = (string)page[0]!;
        } while (cursor != "0");
        return null;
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

    /// <summary>A store from which a move has switched away has missed all logouts since then.</summary>
    private async Task DemandUnmovedSourceAsync()
    {
        var (connection, isHoldfast) = (await old.ConnectAsync(), (await old.DescribeAsync()).IsHoldfast);
        var likely = isHoldfast ? OldStore.MarkerOfHoldfast : _marker;
        if (likely is not null && await connection.ExistsAsync(likely))
        {
            _marker = likely;
        }
        else
        {
            _marker = isHoldfast ? null : await ScanForFenceAsync(connection);
        }

        if (_marker is not null)
        {
            throw new StoreFailedException(
                $"an earlier move has taken the sessions of {old.Url}, so it lacks all logouts since then. "
                    + "This storage is not the one that they were moved to: check its volume or URL, and remove --from or move.from. "
                    + $"If that move was only a rehearsal, delete the key {_marker} in the old store"
            )
            {
                IsPermanent = true,
            };
        }
    }
}
