using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Transactions.Running;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <content>The large collections of a transaction while a move forwards to another store.</content>
internal sealed partial class Transaction
{
    /// <summary>The keys whose <see cref="IRemoteEntry"/> the attempt has opened; null for none.</summary>
    private List<SessionKey>? _remoteKeys;

    /// <summary>What <see cref="_moments"/> was after the last read of their items.</summary>
    private int _remoteMoment;

    /// <summary>False if the attempt's last read has checked all items that the commands have seen.</summary>
    private bool MustCheckRemoteReads =>
        _remoteKeys is not null
        && !(
            _remoteKeys is [var only]
            && _remoteMoment == _moments
            && _slots.Find(only) is { Dependency: < Dependency.Expiry, Basis.Value: IRemoteEntry { IsValidated: true } }
        );

    /// <summary>Reads items of an <see cref="IRemoteEntry"/>.</summary>
    /// <exception cref="AttemptException">The read has failed, or its result is a conflict.</exception>
    public async ValueTask<T> AskRemoteAsync<T>(Func<CancellationToken, ValueTask<(WriteResult Result, T Answer)>> ask)
    {
        var (result, answer) = await Calls.AskAsync(ask, asked => asked.Result.IsConflict() ? WriteResult.Ok : asked.Result);
        _remoteMoment = ++_moments;
        return result.IsConflict() ? throw EndInConflict() : answer;
    }

    /// <summary>As <see cref="ExpiryOf"/>, for the put of an edit. The other store keeps the expiry itself, so a renewal there is no conflict.</summary>
    public long ExpiryToKeep(SessionKey key) =>
        _remoteKeys is not null && _slots.Find(key) is { IsRemote: true } slot && !IsOver(slot.ExpiresAtMs)
            ? slot.ExpiresAtMs
            : ExpiryOf(key);

    /// <summary>For a reply that stays true if those collections change. On a busy one, the check of a version would fail again and again.</summary>
    public void ForgetRemoteReads()
    {
        _remoteKeys?.ForEach(ForgetRead);
        _remoteKeys = null;
    }

    /// <summary>Returns what to throw if two reads contradict each other.</summary>
    public AttemptException EndInConflict() => new(Conflict());

    private RemoteValue OpenRemote(SessionKey key, IRemoteEntry entry)
    {
        (_remoteMoment, _remoteKeys) = (0, _remoteKeys ?? []);
        _remoteKeys.Add(key);
        return entry.Open(this);
    }

    private async ValueTask<long> VersionOfAsync(SessionKey key, Entry basis) =>
        basis.Value is IRemoteEntry && await ReadAsync(key) is RemoteValue remote
            ? await remote.ReadVersionAsync()
            : basis.Version;

    /// <summary>Only a commit checks several keys and their items at one moment. This one changes nothing.</summary>
    private async ValueTask<Attempt> CheckRemoteReadsAsync()
    {
        var result = await Calls.CommitOwnAsync(Array.ConvertAll(UsedSlots(), slot => slot.ToChange(hasConditions: true)));
        return result.Status == StoreStatus.Ok ? Attempt.Done.Instance
            : result.IsConflict() ? Conflict()
            : Attempt.Of(new(StoreOperation.Read, result));
    }
}
