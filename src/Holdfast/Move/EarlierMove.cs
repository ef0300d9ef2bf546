using Holdfast.Move.Old;

namespace Holdfast.Move;

/// <summary>Finds out whether a move has switched away from the old store, which has then missed all later logouts.</summary>
/// <remarks>The start of a move and <c>holdfast move check</c> both ask this class. One thread at a time may call it.</remarks>
internal sealed class EarlierMove(OldStore old)
{
    private const int KeysPerPage = 2_000;

    /// <summary>The marker that the last search has found. While it exists, the old store need not be scanned again.</summary>
    private string? _marker;

    /// <summary>How many SCAN commands the searches have sent.</summary>
    public int Scans { get; private set; }

    /// <summary>Returns why no move may begin from the old store, with the remedy. Null if one may.</summary>
    /// <exception cref="Storage.StoreFailedException">The old store has failed.</exception>
    public async Task<string?> FindObstacleAsync()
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

        return _marker is null
            ? null
            : $"an earlier move has taken the sessions of {old.Url}, so it lacks all logouts since then. "
                + "Use the storage that they were moved to: check its volume or URL, and remove --from or move.from. "
                + $"If that move was only a rehearsal, delete the key {_marker} in the old store";
    }

    private async Task<string?> ScanForFenceAsync(OldConnection redis)
    {
        // The pattern has the exact form of a fence. So the message quotes no key of a client, which could be a credential.
        var pattern = $"holdfast:moved:{string.Concat(Enumerable.Repeat("[0-9a-f]", 16))}";
        var cursor = "0";
        do
        {
            var page = await redis.ExecuteAsync(0, "SCAN", cursor, "MATCH", pattern, "COUNT", KeysPerPage);
            Scans++;
            if (page[1].Length > 0)
            {
                return (string?)page[1][0];
            }

            cursor = (string)page[0]!;
        } while (cursor != "0");
        return null;
    }
}
