using Holdfast.Frameworks;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Ending;

namespace Holdfast.Admin;

/// <summary>The logins of Holdfast.AspNetCore that an operator means with a user's id or a cookie.</summary>
/// <param name="Field">That of the cookie's login; null for all logins of the user.</param>
/// <param name="Obstacle">Why nothing was chosen; null otherwise.</param>
internal sealed record LoginChoice(List<IndexedLogins> Indexes, string? Field = null, string? Obstacle = null)
{
    private const int MaxNamedSites = 10;

    /// <summary>False if no site uses the package.</summary>
    public bool HasSites { get; private init; } = true;

    public IEnumerable<(SessionKey Key, StoredLogin Login)> Logins =>
        from index in Indexes
        from login in index.Logins
        where login.Field == (Field ?? login.Field)
        select (index.Key, login);

    public static async Task<LoginChoice> OfCookieAsync(SessionService service, LoginPlace place, IEnumerable<int> databases)
    {
        List<IndexedLogins> indexes = [];
        foreach (var database in databases)
        {
            indexes.Add(await new PackageLogins(service).ReadAsync(Databases.KeyOf(database, place.Index)));
        }

        return new(indexes, place.Field);
    }

    /// <summary>The same id in another site is another person. So it chooses a site only if no other one has logins of that id.</summary>
    /// <param name="siteName">Null for any.</param>
    public static async Task<LoginChoice> OfUserAsync(
        SessionService service,
        string userId,
        string? siteName,
        IEnumerable<int> databases
    )
    {
        var all = (await new PackageLogins(service).FindUserAsync(userId, databases)).ToList();
        var named = all.FindAll(site => siteName is null || site.Key.HasName(siteName));
        var used = named.FindAll(site =>
            site.Any(index => index.Logins.Exists(login => login.ExpiresAtMs > service.Store.NowMs))
        );
        return (used is [] ? named : used) switch
        {
            [var only] => new([.. only.DistinctBy(index => index.Key)]),
            [] when all is [] => Refuse("No site uses Holdfast.AspNetCore here, or its package is still 0.6.") with
            {
                HasSites = false,
            },
            [] => Refuse($"No site has this name. There are: {Describe(all)}."),
            var several when used is [] => Refuse(
                $"This user has no login, and there are several sites: {Describe(several)}. Name one with --site and --database."
            ),
            var several => Refuse(
                $"This id has logins in several sites: {Describe(several)}. Name one with --site and --database."
            ),
        };
    }

    private static LoginChoice Refuse(string obstacle) => new([], Obstacle: obstacle);

    private static string Describe(List<IGrouping<LoginSite, IndexedLogins>> sites) =>
        string.Join(", ", sites.Take(MaxNamedSites).Select(site => $"'{site.Key.Label}' in database {site.Key.Database}"))
        + (sites.Count > MaxNamedSites ? ", and more" : "");
}
