using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>Compares the free memory of Redis with the rest of the copy. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <remarks>It reads only <c>INFO</c>, because hosted servers refuse <c>CONFIG</c>.</remarks>
internal sealed class RoomCheck(IEntryStore store, OldStore redis, Ledger ledger, SweepPages pages, DepartureRecord record)
{
    private const long MinRestMs = 10_000;

    /// <summary>The advice has a margin, so that the same operator is not refused twice while the site grows.</summary>
    private const double AdviceFactor = 1.1;

    private CopySize _size = new(0, 0);
    private long _nextMeasureMs;

    /// <summary>For a command of the operator. Returns whether Redis has a limit.</summary>
    /// <param name="refusal">Begins the message.</param>
    public async Task<bool> DemandAsync(string refusal, CancellationToken cancellationToken)
    {
        if (await redis.ReadInfoAsync("memory") is not { MaxMemory: > 0 })
        {
            return false;
        }

        await DemandAsync(await MeasureAsync(cancellationToken), refusal);
        return true;
    }

    /// <summary>For the sweep, whose copies must not push out other sessions. One thread at a time may call this.</summary>
    public async Task DemandIfEvictingAsync(CancellationToken cancellationToken)
    {
        if (record.Current.Evictions is not { CanEvict: true })
        {
            return;
        }

        var beganMs = store.NowMs;
        if (beganMs >= _nextMeasureMs)
        {
            _size = await MeasureAsync(cancellationToken);
            _nextMeasureMs = store.NowMs + Math.Max(MinRestMs, WalkLease.RestFactor * (store.NowMs - beganMs));
        }

        await DemandAsync(_size, refusal: "");
    }

    private async Task DemandAsync(CopySize size, string refusal)
    {
        var open = await ledger.ListOpenAsync();
        var info = await redis.ReadInfoAsync("default");
        var copied = info.Keyspace.Where(count => open.Contains(count.Database)).Sum(count => count.Keys - 1);
        var needed = info.CountedMemory + size.FindNeededBytes(copied);
        if (info.MaxMemory > 0 && needed > info.MaxMemory)
        {
            throw new StoreFailedException(
                $"{refusal}{redis.Name} has too little memory for the sessions and the move's own records: "
                    + $"raise its maxmemory to {SpaceCheck.Describe((long)(needed * AdviceFactor))} or more"
            );
        }
    }

    private async Task<CopySize> MeasureAsync(CancellationToken cancellationToken)
    {
        if (store.Capabilities.Listing is null)
        {
            return new(record.Current.LastSweep?.Seen ?? 0, Bytes: 0);
        }

        var counts = await pages.CountAsync(cancellationToken);
        CopySize size = new(counts.Sum(count => count.Keys), counts.Sum(count => count.Bytes));
        if (store.Capabilities.PageOwners is not { } owners)
        {
            return size;
        }

        long cursor = 0;
        do
        {
            (var result, var collections, cursor) = await owners.ListAsync(cursor, cancellationToken);
            result.ThrowIfFailed();
            foreach (var bytes in await Task.WhenAll(collections.Select(id => ReadPagedBytesAsync(id, cancellationToken))))
            {
                size = size with
                {
                    PagedBytes = size.PagedBytes + bytes,
                    LargestPagedBytes = Math.Max(size.LargestPagedBytes, bytes),
                };
            }
        } while (cursor != 0);
        return size;
    }

    /// <summary>Damage must not keep a site from leaving. The sweep reports damaged keys.</summary>
    private async Task<long> ReadPagedBytesAsync(long collection, CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync(OwnerKey.Of(collection), cancellationToken);
        using var value = read.Entry?.Value;
        return !read.IsDamaged && read.Result.IsOkOrThrow() ? PageOwner.Decode(value!.ToMemory().Span).Bytes : 0;
    }
}
