using System.Text;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Storage;

namespace Holdfast.Transactions.Ending;

/// <summary>The logins under one index of Holdfast.AspNetCore, also the expired ones.</summary>
/// <param name="Links">Further indexes of the same user.</param>
public sealed record IndexedLogins(SessionKey Key, List<StoredLogin> Logins, List<SessionKey> Links);

/// <summary>Finds and ends logins of Holdfast.AspNetCore for an operator.</summary>
/// <remarks>Each method throws an <see cref="OperationException"/> if the storage fails.</remarks>
public sealed class PackageLogins(SessionService service)
{
    public async Task<IndexedLogins> ReadAsync(SessionKey key)
    {
        var fields = await ReadFieldsAsync(key);
        return new(
            key,
            [.. fields.Select(one => LoginKeys.ReadLogin(one.Field, one.Value)).OfType<StoredLogin>()],
            [.. fields.Select(one => LoginKeys.ReadLink(key, one.Field)).OfType<SessionKey>()]
        );
    }

    /// <summary>Returns the indexes of a user in each site, whether they exist or not.</summary>
    public async Task<ILookup<LoginSite, IndexedLogins>> FindUserAsync(string userId, IEnumerable<int> databases)
    {
        List<(LoginSite Site, IndexedLogins Index)> found = [];
        foreach (var database in databases)
        {
            var sites = LoginSite.Parse(database, (await ReadFieldsAsync(LoginKeys.SitesIn(database))).Select(one => one.Value));
            foreach (var (site, name) in sites.SelectMany(site => site.StoredNames, (site, name) => (site, name)))
            {
                var named = await ReadAsync(LoginKeys.IndexOf(database, name, userId));

                // A mark in the index without a name would also end the old cookies of unrelated sites.
                found.AddRange(
                    name is ['\0', ..] && named.Logins is [] && name != site.StoredNames.First() ? [] : [(site, named)]
                );
                foreach (var link in named.Links)
                {
                    found.Add((site, await ReadAsync(link)));
                }
            }
        }

        return found.ToLookup(one => one.Site, one => one.Index);
    }

    /// <summary>As the package's <c>EndAllAsync</c>: if the storage has no room for the mark, the known logins still end.</summary>
    public async Task EndAllAsync(SessionKey key)
    {
        try
        {
            await ServeAsync(new LoginEdit.EndTakeover(service, key));
        }
        finally
        {
            await EndAsync(key, (await ReadAsync(key)).Logins.Select(login => login.Field));
        }
    }

    public async Task EndAsync(SessionKey key, IEnumerable<string> fields)
    {
        ReadOnlyMemory<byte>[] names = [.. fields.Select(field => (ReadOnlyMemory<byte>)Encoding.Latin1.GetBytes(field))];
        LoginEdit.Remove removal = new(service, key, names);
        await ServeAsync(removal);
        service.Users.NoteLoginsEnded(key, names, removal.Removed, Origins.OperatorByChoice);
    }

    private static async Task ServeAsync(LoginEdit request)
    {
        await Task.Yield(); // an answer comes on a thread that serves clients
        if (await request.ServeAsync() is not Outcome.Done and var failure)
        {
            throw OperationException.StorageFailed(failure);
        }
    }

    private async Task<List<(string Field, string Value)>> ReadFieldsAsync(SessionKey key)
    {
        if (!service.Store.Supports(key, Need.Collections))
        {
            return [];
        }

        LoginEdit.Listing read = new(service, key);
        await ServeAsync(read);
        return read.Fields;
    }
}
