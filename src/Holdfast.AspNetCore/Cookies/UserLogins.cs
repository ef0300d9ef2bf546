using Holdfast.AspNetCore.Storage;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>All logins of a user that this site would accept: lists them, ends them, and takes old cookies over.</summary>
/// <remarks>
/// They can lie in several indexes: one for each application that shares the cookies, and those that these link to. An index can also
/// have the logins of an unrelated site with the same name, which are left alone.
/// </remarks>
internal sealed class UserLogins(LoginIndex index, UserNames names, Seals seals, LoginOptions options, TimeSpan cookieAge)
{
    public LoginIndex Index => index;

    public UserNames Names => names;

    public Seals Seals => seals;

    public SiteList Sites { get; } = new(index, names.SiteNames, seals, cookieAge);

    /// <summary>False only after a date that the site has chosen. The default date is in the store, which can lose it.</summary>
    public bool MayTakeOver => index.Now < options.TakeOverCookiesUntil;

    /// <summary>Whether an old cookie can begin a login now.</summary>
    public async Task<bool> TakesOverAsync() =>
        options.ChosenTakeoverEnd is null ? await Sites.IsTakeoverOpenAsync() : MayTakeOver;

    public async Task<List<Login>> ListAsync(UserScope user, CancellationToken cancellationToken) =>
        [
            .. (
                from content in await ReadAsync(user, cancellationToken)
                from record in content.Logins
                let browser = seals.OpenBrowser(record)
                where browser is not null && record.Expires > index.Now
                orderby record.LastUsed descending
                select new Login
                {
                    Id = record.Id,
                    Started = record.Started,
                    LastUsed = record.LastUsed,
                    Browser = browser,
                }
            ).DistinctBy(login => login.Id),
        ];

    public async Task EndAsync(UserScope user, string loginId) =>
        await EndAsync(await ReadAsync(user, CancellationToken.None), login => login.Id == loginId);

    /// <summary>The logout. Two applications that have taken an old cookie over at the same moment each have a record of it.</summary>
    public async Task LogOutAsync(LoginAddress login, string? userId)
    {
        await index.EndAsync(login.Owner, [login.Id]);
        foreach (
            var owner in (await ListOwnersAsync(new(userId is null ? [] : [userId], null), CancellationToken.None)).Except([
                login.Owner,
            ])
        )
        {
            await index.EndAsync(owner, [login.Id]);
        }
    }

    public async Task EndAllAsync(UserScope user, LoginAddress? except)
    {
        var proof = seals.SealProof(""); // it throws without a key ring, when every login would seem to be another site's
        try
        {
            foreach (var content in MayTakeOver ? await ReadAsync(user, CancellationToken.None) : [])
            {
                await (EndsTakeover(content) ? Task.CompletedTask : index.EndTakeoverAsync(content.Owner, proof));
            }
        }
        finally
        {
            // A full disk refuses the mark. The caller learns that, and the known logins still end.
            await EndAsync(await ReadAsync(user, CancellationToken.None), login => login != except);
        }
    }

    /// <summary>Finds the login that an old cookie has become in another application, or else begins it. Returns null if it has ended.</summary>
    /// <param name="fresh">The record to add; null if the cookie may not begin a login.</param>
    public async Task<(LoginAddress Address, LoginRecord Record)?> TakeOverAsync(
        LoginAddress login,
        string[] userIds,
        LoginRecord? fresh
    )
    {
        UserScope user = new(userIds, login.Owner);
        var indexes = await ReadAsync(user, CancellationToken.None);
        foreach (var content in indexes)
        {
            if (content.Find(login.Id) is { } known && known.Expires > index.Now && seals.OpenBrowser(known) is not null)
            {
                return (login with { Owner = content.Owner }, known);
            }
        }

        if (fresh is null || indexes.Exists(HasEnded))
        {
            return null;
        }

        await AnnounceAsync(login, userIds, fresh.Expires);
        if (!await index.TryTakeOverAsync(indexes.Find(content => content.Owner == login.Owner)!, fresh))
        {
            return null;
        }

        // The script has guarded only this application's index. A logout in another one may have come before the new record.
        if (indexes.Count > 1 && (await ReadAsync(user, CancellationToken.None)).Exists(HasEnded))
        {
            await index.EndAsync(login.Owner, [login.Id]);
            return null;
        }

        return (login, fresh);

        bool HasEnded(IndexContent content) =>
            content.Find(login.Id) is null && (content.TakenOver.Contains(login.Id) || EndsTakeover(content));
    }

    /// <summary>Lets the other applications and these ids find a login. Call this before its ticket is stored.</summary>
    public async Task AnnounceAsync(LoginAddress login, IEnumerable<string> userIds, DateTimeOffset until)
    {
        await Sites.JoinAsync(until);
        foreach (var owner in userIds.Select(names.OwnerOf).Except([login.Owner]))
        {
            await index.LinkAsync(owner, login.Owner, until);
        }
    }

    /// <summary>A mark without a proof is the operator's, or one of 0.6. It holds for every site.</summary>
    private bool EndsTakeover(IndexContent content) =>
        content.TakeoverEnd?.Split(' ')[1..] is { } proofs
        && (proofs is [] || proofs.Any(proof => seals.OpenProof(proof) is not null));

    private async Task EndAsync(List<IndexContent> indexes, Func<LoginAddress, bool> ends)
    {
        foreach (var content in indexes)
        {
            var ended = content.Logins.Where(record =>
                ends(new(content.Owner, record.Id)) && seals.OpenBrowser(record) is not null
            );
            await index.EndAsync(content.Owner, [.. ended.Select(record => record.Id)]);
        }
    }

    private async Task<List<string>> ListOwnersAsync(UserScope user, CancellationToken cancellationToken)
    {
        var sites = user.Ids is [] ? [] : await Sites.ReadNamesAsync(cancellationToken);
        return [.. sites.SelectMany(_ => user.Ids, UserNames.OwnerOf).Append(user.Owner).OfType<string>().Distinct()];
    }

    private async Task<List<IndexContent>> ReadAsync(UserScope user, CancellationToken cancellationToken)
    {
        var owners = await ListOwnersAsync(user, cancellationToken);
        var named = await ReadAllAsync(owners);
        return [.. named, .. await ReadAllAsync(named.SelectMany(content => content.Links).Except(owners))];

        Task<IndexContent[]> ReadAllAsync(IEnumerable<string> some) =>
            Task.WhenAll(some.Select(owner => index.ReadAsync(owner, cancellationToken)));
    }
}

/// <summary>Whose logins are meant.</summary>
/// <param name="Ids">None for a user without an id, and two if a transformation of claims adds another.</param>
/// <param name="Owner">A further index that is known to be this user's; null for none.</param>
internal readonly record struct UserScope(string[] Ids, string? Owner);
