using Holdfast.Configuration;
using Holdfast.Frameworks;
using Holdfast.Frameworks.Serializers;
using Holdfast.Sessions;
using Holdfast.Transactions;
using Holdfast.Transactions.Ending;
using Holdfast.Values;

namespace Holdfast.Admin;

/// <summary>Chooses the keys that <c>sessions end --attribute</c> reads, and the format of each.</summary>
/// <param name="takesAllKeys">True if the operator has chosen the keys by their start.</param>
/// <param name="logins">The user's logins of Holdfast.AspNetCore; null unless the query is about a user.</param>
internal sealed class AttributeSearch(SessionKeyOptions options, AttributeQuery query, bool takesAllKeys, LoginChoice? logins)
{
    private readonly NamedKeys _named = new(options);

    /// <summary>Without a setting, the default keys of every framework are sessions.</summary>
    private readonly List<NamedFramework> _frameworks = options is { Frameworks: [], Prefixes: [], Databases: [] }
        ? [.. FrameworkTable.All.Select(row => new NamedFramework(row))]
        : [.. options.Frameworks];

    public static async Task<AttributeSearch> CreateAsync(SessionService service, EndRequest request, int[] databases)
    {
        var query = AttributeQuery.Parse(request.Attribute!)!;
        var isUser = query.Name == AttributeQuery.User;
        var logins = isUser ? await LoginChoice.OfUserAsync(service, query.Value, siteName: null, databases) : null;
        return new(service.SessionKeys, query, takesAllKeys: request.Prefix is not null, logins);
    }

    public bool IsSession(SessionKey key) => LoginKeys.IsIndex(key) ? logins is not null : FormatOf(key) is not null;

    /// <remarks>The package encrypts its logins, but derives the name of their key from the user's id.</remarks>
    public ValueTask<Fit> JudgeAsync(SessionKey key, EntryValue value) =>
        !LoginKeys.IsIndex(key) ? SessionSearch.JudgeAsync(value, query, FormatOf(key)!)
        : logins!.Obstacle is not null ? new(Fit.Unknown)
        : new(logins.Logins.Any(login => login.Key.Equals(key)) ? Fit.Yes : Fit.No);

    private SessionFormat? FormatOf(SessionKey key)
    {
        var name = Databases.NameOf(key);
        return KeyNames.SaysLock(name.Span) || LoginKeys.IsSiteList(key) ? null
            : _frameworks.Find(named => named.MayHave(key)) is { } found ? found.Framework.Format
            : !takesAllKeys && !_named.IsListed(key) ? null
            : FrameworkTable.All.FirstOrDefault(row => row.HasKeyUnderAnyPrefix(name.Span))?.Format ?? FrameworkTable.AnyFormat;
    }
}
