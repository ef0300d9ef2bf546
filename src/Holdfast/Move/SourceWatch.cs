using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Keeps what the state of a move says about the old store up to date. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <remarks>
/// The fence also proves that the old store has not gone back to a state before the cutover. So a missing fence is written again
/// only if the same Redis process has evicted keys in the meantime.
/// </remarks>
internal sealed class SourceWatch(OldStore old, MoveRecord record, TimeProvider time, ILogger logger)
{
    /// <summary>The old store's count of evicted keys when this instance last saw the fence.</summary>
    private long? _evictedAtFence;

    private bool _areSentinelsSilent;

    /// <summary>Leaves the primary if the Sentinels name another one. While none answers, the last primary stays in use.</summary>
    public async Task AskSentinelsAsync(CancellationToken stopping)
    {
        try
        {
            await old.FollowSentinelsAsync().WaitAsync(stopping);
            _areSentinelsSilent = false;
        }
        catch (StoreFailedException failure)
        {
            if (!_areSentinelsSilent)
            {
                logger.SentinelsSilent(failure.Message);
            }

            _areSentinelsSilent = true;
        }
    }

    /// <summary>Before the change-over. Notes another primary, and takes another URL that leads to the primary or its promoted replica.</summary>
    public async Task FollowAsync(MoveState move, CancellationToken stopping)
    {
        var (url, found) = (old.Url.ToString(), (await old.LookAsync()).Identity);
        if (!move.IsFrom(url) && move.Server?.IsContinuedBy(found) != true)
        {
            return;
        }

        await NoteAsync(move, found, url, stopping);
        if (move.Server is { } known && known.Run != found.Run)
        {
            logger.OldPrimaryChanged(url);
        }
    }

    /// <summary>After the change-over. The fence must be there, unless the old store has evicted it.</summary>
    public async Task GuardFenceAsync(MoveState move, CancellationToken stopping)
    {
        var found = (await old.LookAsync()).Identity;
        var evicted = found.Run.Length == 0 ? 0 : (await old.ReadInfoAsync("stats")).EvictedKeys;
        var isSame = (move.Server?.Run, move.Server?.ReplicationId) == (found.Run, found.ReplicationId);
        if (isSame && evicted > (_evictedAtFence ?? move.EvictedBefore) && !await old.IsFencedAsync())
        {
            await old.RestoreFenceAsync();
            logger.FenceRestored(move.Source);
            await record.UpdateAsync(
                state => state is { HasLostFence: false } ? state with { HasLostFence = true } : state,
                stopping
            );
        }

        await old.DemandFenceAsync();
        _evictedAtFence = evicted;
        await NoteAsync(move, found, move.Source, stopping);
    }

    public async Task CountForeignWritesAsync(MoveState move, CancellationToken stopping)
    {
        var (before, own) = (move.ForeignWrites, old.OwnWrites);
        var after = before?.Observe((await old.ReadInfoAsync("persistence")).Changes, time.GetUtcNow()).Without(own);
        if (after == before || own != old.OwnWrites)
        {
            return;
        }

        // If another instance has saved a count meanwhile, that may be the later one.
        var stored = await record.UpdateAsync(
            state => state?.ForeignWrites == before ? state! with { ForeignWrites = after } : state,
            stopping
        );
        if (stored?.ForeignWrites == after)
        {
            old.ForgetOwnWrites(own);
        }

        if (before!.Writes == 0 && after!.Writes > 0)
        {
            logger.OldStoreIsWritten(move.Source);
        }
    }

    /// <summary>Records for all instances that this one has met a hash whose fields have TTLs.</summary>
    public async Task NoteFieldTtlsAsync(CancellationToken stopping)
    {
        if (old.HasSeenFieldTtls && record.Current is { HasFieldTtls: false })
        {
            await record.UpdateAsync(
                state => state is { HasFieldTtls: false } ? state with { HasFieldTtls = true } : state,
                stopping
            );
            logger.FieldTtlsFound(MoveReport.FieldTtls);
        }
    }

    private async Task NoteAsync(MoveState move, OldServer found, string url, CancellationToken stopping)
    {
        var server = found with { HasReplicas = found.HasReplicas || move.Server is { HasReplicas: true } };
        await record.UpdateAsync(
            state =>
                state switch
                {
                    null => null,
                    _ when state.Server != move.Server => state, // another instance was faster
                    _ when !state.IsFrom(url) => state with
                    {
                        Server = server,
                        Source = url,
                        EarlierSources = [.. state.EarlierSources ?? [], state.Source],
                    },
                    _ => state.Server == server ? state : state with { Server = server },
                },
            stopping
        );
    }
}
