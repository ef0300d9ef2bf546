using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions.Logouts;

namespace Holdfast.Transactions.Ending;

/// <summary>Empties databases for <c>sessions end-all</c>. It lists their keys first, so that no page can save one of those sessions again.</summary>
public sealed class OperatorFlush(SessionService service, int[] databases, List<EndedList> lists) : SingleRequest(service)
{
    private readonly DatabaseListing _listing = service.Listing;

    public static async Task<Outcome> RunAsync(SessionService service, int[] databases)
    {
        List<EndedList> lists = [];
        try
        {
            foreach (var database in service.Tombstones.Final is { IsOn: true, AreAtomic: true } ? databases : [])
            {
                if (
                    service.Store.Capabilities.Listing is { } listing
                    && await EndedList.WriteAsync(service.Store, listing, database, service.Tombstones.Final.Ttl) is { } list
                )
                {
                    lists.Add(list);
                }
            }
        }
        catch (StoreFailedException failure)
        {
            // A flush is the remedy for a full or damaged store, so it goes on.
            service.Logger.EndAllIsNotFinal(failure.Result.Reason);
        }

        return await new OperatorFlush(service, databases, lists) { Origin = Origins.Operator }.ServeAsync();
    }

    protected override async ValueTask RunCommandAsync()
    {
        foreach (var database in databases)
        {
            await _listing.FlushAsync(Transaction, database);
        }

        if (lists.Count > 0)
        {
            Transaction.OwnChanges = [(await EndedLists.ReadAsync(Calls.ReadRecordAsync)).Add(lists, Gate.Store.NowMs)];
        }
    }
}
