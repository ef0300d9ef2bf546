using System.Security.Cryptography;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Reads and changes entries by lightweight transactions. A failure is a <see cref="ClusterFailedException"/>, or a doubt.</summary>
/// <remarks>
/// A delete writes its row also for a missing key, because the login may still be on its way from another data centre.
/// docs/internals/design/cassandra.md has the reasons.
/// </remarks>
/// <param name="plain">Kask's table, which may still have a key from the time before its pattern.</param>
internal sealed class AtomicEntries(AtomicTable table, CassandraSessionStore plain, TimeProvider time)
{
    /// <summary>Kask's table tells lives in whole seconds, and by the clock of a node.</summary>
    private const long HidingMarginMs = 5_000;

    private readonly long _writer = DrawNumber();
    private readonly KeyQueues _queues = new();
    private readonly WritesInDoubt _inDoubt = new();

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns the live entry, or null.</summary>
    public async ValueTask<Entry?> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        AtomicRow row = await table.ReadAsync(key, began, cancellationToken);
        if (await FindOlderAsync(key, row, cancellationToken) is not null)
        {
            row = await _queues.RunAsync(key, () => LoadAsync(key, began, cancellationToken));
        }

        return row.EntryAt(NowMs);
    }

    /// <summary>The row as it is. Nothing is taken over from Kask's table.</summary>
    public ValueTask<AtomicRow> PeekAsync(SessionKey key, CancellationToken cancellationToken) =>
        table.ReadAsync(key, time.GetTimestamp(), cancellationToken);

    /// <summary>Applies a put, a renewal or a delete if its condition holds.</summary>
    public ValueTask<WriteResult> ApplyAsync(Change change, CancellationToken cancellationToken)
    {
        change.CheckInvariants();
        long began = time.GetTimestamp();
        return _queues.RunAsync(change.Key, async () =>
        {
            for (AtomicRow? row = (change.Basis.Value as AtomicValue)?.Row; ; row = null)
            {
                row ??= await LoadAsync(change.Key, began, cancellationToken);
                Entry? found = row.EntryAt(NowMs);
                WriteResult verdict =
                    change.Kind == ChangeKind.Renew && found is null ? WriteResult.NotFound : change.Judge(found);
                if (verdict.Status != StoreStatus.Ok)
                {
                    return verdict;
                }

                // After the row was read: a repeat that comes later than this check changes the version, and the swap fails.
                if (await IsFencedAsync(change, cancellationToken))
                {
                    return WriteResult.Exists;
                }

                if (await change.RunLastCheckAsync(plain.KasksTable, cancellationToken) is { } ended)
                {
                    return ended;
                }

                AtomicRow next = row.After(change);
                if (change.Kind == ChangeKind.Delete && CassandraLimits.FitsKasksTable(change.Key))
                {
                    Change delete = new(ChangeKind.Delete, change.Key);
                    ClusterFailedException.Check(await plain.KasksTable.CommitOneAsync(delete, cancellationToken));
                    next = next with { HidesUntilMs = 0 };
                }

                if (await WriteOnceAsync(change.Key, row, Sign(next), began, cancellationToken) is { } result)
                {
                    return result;
                }
            }
        });
    }

    /// <summary>Stores an entry only if its key has had no write in the last hours, not even a delete.</summary>
    public ValueTask<bool> TryCreateAsync(Change put, CancellationToken cancellationToken) =>
        _queues.RunAsync(put.Key, () =>
            TryWriteAsync(put.Key, AtomicRow.None, AtomicRow.None.After(put), time.GetTimestamp(), cancellationToken)
        );

    /// <summary>Lets Kask's table answer for a key, after a write to it. The new version also stops a take-over of the value before.</summary>
    /// <returns>False if a fence of the change is raised. The row may then have a later write.</returns>
    public ValueTask<bool> TryGiveWayAsync(Change change, CancellationToken cancellationToken)
    {
        (SessionKey key, long began) = (change.Key, time.GetTimestamp());
        return _queues.RunAsync(key, async () =>
        {
            while (true)
            {
                AtomicRow row = await table.ReadAsync(key, began, cancellationToken);
                if (await IsFencedAsync(change, cancellationToken))
                {
                    return false;
                }

                if (await TryWriteAsync(key, row, AtomicRow.None with { Receipts = row.Receipts }, began, cancellationToken))
                {
                    return true;
                }
            }
        });
    }

    private static long DrawNumber() => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    private async ValueTask<bool> IsFencedAsync(Change change, CancellationToken cancellationToken)
    {
        foreach (Fence fence in change.Fences ?? [])
        {
            ReadResult read = await plain.GetAtQuorumAsync(fence.Key, cancellationToken);
            ClusterFailedException.Check(new WriteResult(read.Status, read.Reason));
            read.Value?.Dispose();
            if (read.Status == StoreStatus.Ok)
            {
                return fence.IsRaised = true;
            }
        }

        return false;
    }

    /// <summary>Reads the row. An entry that only Kask's table has is first taken over, so that all conditions are about one row.</summary>
    private async ValueTask<AtomicRow> LoadAsync(SessionKey key, long began, CancellationToken cancellationToken)
    {
        while (true)
        {
            AtomicRow row = await table.ReadAsync(key, began, cancellationToken);
            if (await FindOlderAsync(key, row, cancellationToken) is not { } older)
            {
                return row;
            }

            await TryWriteAsync(key, row, older, began, cancellationToken);
        }
    }

    /// <summary>Returns the row with the entry of Kask's table; null if the row decides, or if that table has none.</summary>
    private async ValueTask<AtomicRow?> FindOlderAsync(SessionKey key, AtomicRow row, CancellationToken cancellationToken)
    {
        if (row.Decides(NowMs) || !CassandraLimits.FitsKasksTable(key))
        {
            return null;
        }

        // Whatever get_consistency says: a replica that has missed a logout would bring the session back for good.
        long askedMs = NowMs;
        ReadResult read = await plain.GetAtQuorumAsync(key, cancellationToken);
        ClusterFailedException.Check(new WriteResult(read.Status, read.Reason));
        using SessionValue? value = read.Value;
        if (value is null)
        {
            return null;
        }

        long endsAtMs = new SessionTtl(value.TtlSecondsLeft).EndFrom(askedMs);
        return row with
        {
            Kind = EntryKind.Bytes,
            Value = value.Copy().ToArray(),
            EndsAtMs = endsAtMs,
            HidesUntilMs = endsAtMs == 0 ? long.MaxValue : endsAtMs + HidingMarginMs,
        };
    }

    /// <summary>As <see cref="TrySwapAsync"/>, but a failure is a doubt. Returns null if another write came first.</summary>
    private async ValueTask<WriteResult?> WriteOnceAsync(
        SessionKey key,
        AtomicRow row,
        AtomicRow signed,
        long began,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await TrySwapAsync(key, row, signed, began, cancellationToken) ? WriteResult.Ok : null;
        }
        catch (ClusterFailedException failure)
        {
            _inDoubt.Add(signed.Version!.Value, NowMs);
            return failure.Result.InDoubt(async later =>
                await _queues.RunAsync(key, () => WriteOnceAsync(key, row, signed, time.GetTimestamp(), later))
                ?? WriteResult.Unavailable("another write of the key came first, while the cluster did not answer")
            );
        }
    }

    /// <summary>Gives a row a new version, with this instance's receipt for it.</summary>
    private AtomicRow Sign(AtomicRow next)
    {
        long version = DrawNumber();
        _inDoubt.Note(VersionReceipts.Find(next.Receipts, _writer));
        return next with { Version = version, Receipts = VersionReceipts.Add(next.Receipts, _writer, version, NowMs) };
    }

    /// <inheritdoc cref="TrySwapAsync"/>
    private ValueTask<bool> TryWriteAsync(
        SessionKey key,
        AtomicRow row,
        AtomicRow next,
        long began,
        CancellationToken cancellationToken
    ) => TrySwapAsync(key, row, Sign(next), began, cancellationToken);

    /// <summary>Returns false if another write came first. This one can then never be applied, because no version comes back.</summary>
    private async ValueTask<bool> TrySwapAsync(
        SessionKey key,
        AtomicRow row,
        AtomicRow next,
        long began,
        CancellationToken cancellationToken
    )
    {
        long version = next.Version!.Value;
        Invariant.Check(version != row.Version); // otherwise a repeat of this swap would succeed too
        Invariant.Check(VersionReceipts.Has(next.Receipts, _writer, version)); // otherwise a doubt about it could not be resolved
        while (!await table.SwapAsync(key, row.Version, next, began, cancellationToken))
        {
            AtomicRow found = await table.ReadAsync(key, began, cancellationToken);
            if (found.Version != row.Version)
            {
                bool isApplied = VersionReceipts.Has(found.Receipts, _writer, version) || _inDoubt.IsApplied(version);
                if (isApplied && next.EndsAtMs == AtomicRow.Ended)
                {
                    await table.ConfirmDeleteAsync(key, began, cancellationToken);
                }

                return isApplied;
            }
        }

        return true;
    }
}
