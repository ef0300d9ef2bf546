using System.Buffers.Binary;
using Holdfast.Move.Old;
using Holdfast.Sessions;
using Holdfast.Transactions.Running;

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
            return await CopyPagedAsync(root, handsOver: false) switch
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

    private async Task HandOverLargeAsync(int database, Change copy, Action<SessionKey, WriteResult> damaged)
    {
        var key = copy.Key;
        try
        {
            if (await ledger.IsHandedOverAsync(database, key))
            {
                return;
            }

            await (
                IsRoot(copy)
                    ? redis.Copies.RunAsync(key, own => HandOverAloneAsync(database, own))
                    : HandOverAloneAsync(database, key)
            );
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
            StoreFailedException.IsOk(result);
            var state =
                IsRoot(copy) ? await CopyPagedAsync(copy, handsOver: true)
                : await ledger.WriteAsync(database, [copy], handsOver: true) is null ? DraftState.Closed
                : DraftState.Done;
            if (state == DraftState.Done || (state == DraftState.Closed && !await TryOpenAsync(database, [key], handsOver: true)))
            {
                return;
            }

            await Task.Delay(s_busyPause, redis.Time);
        }
    }

    /// <summary>Returns <see cref="DraftState.Open"/> if the collection has changed too much.</summary>
    private async Task<DraftState> CopyPagedAsync(Change root, bool handsOver)
    {
        await CheckIfRepairedAsync(root);
        Draft draft = new(redis, ledger, root.Key, handsOver);
        await draft.BeginAsync(root.Basis);
        if (draft.State != DraftState.Open)
        {
            return draft.State;
        }

        try
        {
            var items = 0;
            CollectionReader reader = new(store, root.Key, intake.Pages!) { IsFrozen = handsOver };
            await foreach (var part in reader.ReadAsync().ReadAheadAsync().TakeWhile(_ => draft.State == DraftState.Open))
            {
                redis.Copies.NoteCollection(items += part.Count);
                await draft.AddAsync(part);
            }

            if (draft.State == DraftState.Open && reader.IsComplete && (reader.IsExact || !handsOver))
            {
                await draft.PublishAsync(reader.Root);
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
        try
        {
            await (
                repaired.NeedsCheck(collection) ? repaired.CheckAsync(root.Key, collection, intake.Pages!) : Task.CompletedTask
            );
        }
        catch (AttemptException failure)
        {
            StoreFailedException.IsOk((failure.Attempt as Attempt.StorageFailed)?.Error.Result ?? WriteResult.Exists);
            throw PageCalls.Interrupted();
        }
    }
}
