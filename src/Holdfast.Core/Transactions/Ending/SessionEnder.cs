using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Storage;

namespace Holdfast.Transactions.Ending;

/// <summary>Searches and ends sessions for an operator, in requests so small that no client waits behind them.</summary>
/// <remarks>Each method throws an <see cref="OperationException"/> if the storage fails.</remarks>
public sealed class SessionEnder(SessionService service)
{
    private const int KeysPerRequest = 50;

    /// <summary>The keys that were damaged, or too large for the buffers.</summary>
    public long Unreadable { get; private set; }

    /// <inheritdoc cref="SessionSearch.Unjudged"/>
    public long Unjudged { get; private set; }

    public long Ended { get; private set; }

    /// <summary>False if a page that is under way can save one of the ended keys again.</summary>
    public bool StopsSaves { get; private set; } = true;

    /// <inheritdoc cref="SessionSearch" path="/param"/>
    public async Task<List<SessionKey>> FindAsync(
        IEnumerable<SessionKey> keys,
        ValueTest? test,
        int keysPerRequest = KeysPerRequest
    )
    {
        List<SessionKey> found = [];
        foreach (var some in keys.Chunk(keysPerRequest))
        {
            await Task.Yield(); // an answer comes on a thread that serves clients
            SessionSearch search = new(service, some, test);
            switch (await search.ServeAsync())
            {
                case Outcome.Done:
                    found.AddRange(search.Found);
                    Unjudged += search.Unjudged;
                    break;
                case (Outcome.Unavailable or Outcome.Fault) and var failure:
                    throw OperationException.StorageFailed(failure);
                case var _ when some.Length > 1:
                    found.AddRange(await FindAsync(some, test, keysPerRequest: 1));
                    break;
                default:
                    Unreadable++;
                    break;
            }
        }

        return found;
    }

    /// <summary>The keys of Holdfast.AspNetCore stay, and only lose their logins. A delete would undo the logouts of old cookies.</summary>
    public async Task EndAsync(IReadOnlyList<SessionKey> keys)
    {
        foreach (var index in keys.Where(LoginKeys.IsIndex))
        {
            await new PackageLogins(service).EndAllAsync(index);
            Ended++;
        }

        foreach (
            var some in keys.Where(key => !LoginKeys.IsIndex(key))
                .Chunk(service.Store.Supports(Need.MultiKeyCommits) ? KeysPerRequest : 1)
        )
        {
            await Task.Yield();
            OperatorLogout logout = new(service, some) { Origin = Origins.OperatorByChoice };
            var outcome = await logout.ServeAsync();
            StopsSaves &= service.Tombstones.AreAtomic || logout.IsFinal;
            Ended += outcome == Outcome.Done ? some.Length : throw OperationException.StorageFailed(outcome);
        }
    }
}
