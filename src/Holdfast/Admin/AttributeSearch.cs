using Holdfast.Frameworks;
using Holdfast.Frameworks.Serializers;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Ending;
using Holdfast.Values;

namespace Holdfast.Admin;

/// <summary>Chooses the keys that <c>sessions end --attribute</c> reads, and the format of each.</summary>
/// <param name="takesAllKeys">True if the operator has chosen the keys by their start.</param>
/// <param name="logins">The user's logins of Holdfast.AspNetCore; null unless the query is about a user.</param>
internal sealed class AttributeSearch(SessionService service, AttributeQuery query, bool takesAllKeys, LoginChoice? logins)
{
    private readonly NamedKeys _listed = new(service.SessionKeys);

    /// <summary>After a break-in, a missed session is worse than a needless look. So the search also takes ids that a site makes itself.</summary>
    private readonly List<NamedFramework> _frameworks =
    [
        .. service.SessionKeys.Frameworks,
        .. FrameworkTable.All.OrderBy(row => row.UnmistakableId is null).Select(row => new NamedFramework(row)),
    ];

    /// <summary>A site with the package Holdfast.AspNetCore names its framework, and rightly has none of its keys.</summary>
    private readonly List<NamedFramework> _withoutKeys =
    [
        .. service.SessionKeys.Frameworks.Where(named => named.Framework.AllowsFinalLogouts),
    ];

    /// <summary>The items of <c>sessions.frameworks</c> that no key has fitted so far. Their prefix or database may be wrong.</summary>
    public IReadOnlyList<string> FrameworksWithoutKeys => [.. _withoutKeys.Select(named => $"{named}")];

    /// <summary>The keys that it has taken for sessions so far.</summary>
    public long Examined { get; private set; }

    public static async Task<AttributeSearch> CreateAsync(SessionService service, EndRequest request, int[] databases)
    {
        var query = AttributeQuery.Parse(request.Attribute!)!;
        var isUser = query.Name == AttributeQuery.User;
        var logins = isUser ? await LoginChoice.OfUserAsync(service, query.Value, siteName: null, databases) : null;
        return new(service, query, takesAllKeys: request.Prefix is not null, logins);
    }

    public bool MayBeSession(SessionKey key) =>
        LoginKeys.IsIndex(key) ? logins is not null : service.Recognizer.MayBeSession(key) || FormatByKey(key) is not null;

    /// <remarks>The package encrypts its logins, but derives the name of their key from the user's id.</remarks>
    public ValueTask<Fit> JudgeAsync(SessionKey key, EntryValue value)
    {
        if ((service.Recognizer.Recognize(key, ValueView.Of(value))?.Framework.Format ?? FormatByKey(key)) is not { } format)
        {
            return new(Fit.No);
        }

        Examined++;
        _withoutKeys.RemoveAll(named => named.Has(key) || named.MayHave(key));
        return !LoginKeys.IsIndex(key) ? SessionSearch.JudgeAsync(value, query, format)
            : logins!.Obstacle is not null ? new(Fit.Unknown)
            : new(logins.Logins.Any(login => login.Key.Equals(key)) ? Fit.Yes : Fit.No);
    }

    /// <summary>For a key that is no certain session. Returns null unless its prefix says that it may be one.</summary>
    private SessionFormat? FormatByKey(SessionKey key) =>
        KeyNames.SaysLock(Databases.NameOf(key).Span) || LoginKeys.IsSiteList(key)
            ? null
            : _frameworks.Find(named => named.MayHave(key))?.Framework.Format
                ?? (takesAllKeys || _listed.IsListed(key) ? UnknownFramework.Format : null);
}
