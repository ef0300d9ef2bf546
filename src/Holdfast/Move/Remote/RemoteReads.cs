using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions;
using Holdfast.Transactions.Requests;

namespace Holdfast.Move.Remote;

/// <summary>One attempt's reads of large collections in the other store.</summary>
internal sealed class RemoteReads(Transaction transaction) : ILazyReads
{
    private readonly List<SessionKey> _keys = [];

    /// <summary>What <see cref="Transaction.Moments"/> was after the last read of items.</summary>
    private int _moment;

    /// <summary>Whether the attempt's last read has checked all items that the commands have seen.</summary>
    private bool AreChecked =>
        _keys is []
        || (
            _keys is [var only]
            && _moment == transaction.Moments
            && transaction.FindSlot(only) is { Dependency: < Dependency.Expiry, Basis.Value: RemoteEntry { IsValidated: true } }
        );

    public static RemoteReads Of(Transaction transaction) =>
        (RemoteReads)(transaction.LazyReads ??= new RemoteReads(transaction));

    public void NoteOpened(SessionKey key)
    {
        _keys.Add(key);
        _moment = 0;
    }

    /// <exception cref="AttemptException">The read has failed, or its result is a conflict.</exception>
    public async ValueTask<T> AskAsync<T>(Func<CancellationToken, ValueTask<(WriteResult Result, T Answer)>> ask)
    {
        var (result, answer) = await transaction.Calls.AskAsync(ask, asked =>
            asked.Result.IsConflict() ? WriteResult.Ok : asked.Result
        );
        _moment = ++transaction.Moments;
        return result.IsConflict() ? throw new AttemptException(transaction.Conflict()) : answer;
    }

    /// <summary>Only a commit checks several keys and their items at one moment. This one changes nothing.</summary>
    public async ValueTask<Attempt> CheckAsync()
    {
        if (AreChecked)
        {
            return await transaction.CheckReadsAsync();
        }

        var checks = Array.ConvertAll(transaction.UsedSlots(), slot => slot.ToChange(hasConditions: true, transaction));
        var result = await transaction.Calls.CommitOwnAsync(checks);
        return result.Status == StoreStatus.Ok ? Attempt.Done.Instance
            : result.IsConflict() ? transaction.Conflict()
            : Attempt.Of(new(StoreOperation.Read, result));
    }

    public void Forget()
    {
        _keys.ForEach(transaction.ForgetRead);
        _keys.Clear();
    }
}
