using System.Buffers.Binary;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <content>Paged collections. Their mirror is loose. The store no longer changes after the switch, so the hand-over is exact.</content>
internal sealed partial class Courier
{
    private static readonly TimeSpan s_busyPause = TimeSpan.FromMilliseconds(50);

    private static bool IsRoot(Change copy) => copy.EntryKind.IsPaged();

    /// <summary>Returns false if the key must be mirrored again.</summary>
    private async Task<bool> TryMirrorPagedAsync(int database, Change root, Action<SessionKey, WriteResult>? damaged)
    {
        try
        {
            return await CopyPagedAsync(root, terms: null) switch
            {
                DraftState.Closed => !await TryOpenAsync(database, [root.Key], handsOver: false),
                DraftState.Done => IsSame((await ReadAsync(root.Key)).Copy, root),
                DraftState.Open or DraftState.Busy => false,
            };
        }
        catch (StoreFailedException failure) when (failure.IsDamaged)
        {
            damaged?.Invoke(root.Key, failure.Result);
            return true;
        }
    }

    private async Task HandOverLargeAsync(int database, Change copy, bool isForWrite, Action<SessionKey, WriteResult> damaged)
    {
        var key = copy.Key;
        try
        {
            Change[] check = [new(ChangeKind.Check, key)];
            if (await ledger.WriteAsync(database, check, HandOver.In(record.Current, isForWrite)) == 0)
            {
                return;
            }

            await (
                IsRoot(copy)
                    ? redis.Copies.RunAsync(key, own => HandOverAloneAsync(database, own))
                    : HandOverAloneAsync(database, key)
            );

            // Readers and writers share a copy, so each writer notes its write afterwards.
            await ledger.WriteAsync(database, check, new HandOver(IsForWrite: isForWrite));
        }
        catch (StoreFailedException failure) when (failure.IsDamaged)
        {
            damaged(key, failure.Result);
        }
    }

    private async Task HandOverAloneAsync(int database, SessionKey key)
    {
        while (true)
        {
            var (copy, result) = await ReadAsync(key);
            result.ThrowIfFailed();
            var terms = await ReadTermsAsync(isForWrite: false);
            var state =
                IsRoot(copy) ? await CopyPagedAsync(copy, terms)
                : await ledger.WriteAsync(database, [copy], terms) is null ? DraftState.Closed
                : DraftState.Done;
            if (state == DraftState.Done || (state == DraftState.Closed && !await TryOpenAsync(database, [key], handsOver: true)))
            {
                return;
            }

            await Task.Delay(s_busyPause, redis.Time);
        }
    }

    /// <summary>Returns <see cref="DraftState.Open"/> if the collection has changed too much.</summary>
    private async Task<DraftState> CopyPagedAsync(Change root, HandOver? terms)
    {
        var handsOver = terms is not null;
        await CheckIfRepairedAsync(root);
        Draft draft = new(redis, ledger, root.Key, terms);
        CollectionReader reader = new(store, root.Key, intake.Pages!) { IsFrozen = handsOver };
        await draft.BeginAsync(root.Basis, reader.CountOf(root.EntryKind, root.Value.First));
        if (draft.State != DraftState.Open)
        {
            return draft.State;
        }

        try
        {
            var items = 0;
            await foreach (var part in reader.ReadAsync().ReadAheadAsync().TakeWhile(_ => draft.State == DraftState.Open))
            {
                redis.Copies.NoteCollection(items += part.Count);
                await draft.AddAsync(part);
            }

            if (draft.State == DraftState.Open && reader.IsComplete && (reader.IsExact || !handsOver))
            {
                // Parts of several versions must not pass for the first one, which a failover could bring back.
                await draft.PublishAsync(reader.IsExact ? reader.Root : reader.Root with { Version = 0 });
            }

            return draft.State;
        }
        finally
        {
            await (draft.State == DraftState.Open ? draft.DiscardAsync() : Task.CompletedTask);
        }
    }

    /// <summary>The copy can be the first use of a collection that has lost pages in a repair.</summary>
    private async Task CheckIfRepairedAsync(Change root)
    {
        var collection = BinaryPrimitives.ReadInt64LittleEndian(root.Value.FirstSpan);
        if (repaired.NeedsCheck(collection))
        {
            await repaired.CheckAsync(root.Key, collection, intake.Pages!);
        }
    }
}
