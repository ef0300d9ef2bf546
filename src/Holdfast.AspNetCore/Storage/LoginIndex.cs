using System.Globalization;
using System.Text.RegularExpressions;
using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>Stores the logins of a user in one hash. So no login can be valid and unlisted, and each change is atomic on Cassandra too.</summary>
/// <remarks>
/// The field <c>login:ID</c> has a <see cref="LoginRecord"/>. A mark, <c>new:ID</c> or <c>old:ID</c>, is written with it, and keeps a repeated command or an
/// old cookie from adding that login again. So a logout is a plain <c>HDEL</c>, which works on a full disk, and which Holdfast counts.
/// The hash expires with its last field, and each new login removes the expired fields. The server's <c>LoginKeys</c> knows this layout too.
/// </remarks>
internal sealed partial class LoginIndex(Connection connection, TimeProvider time)
{
    public const string Prefix = "holdfast:logins:";

    private const string Sites = "sites";
    private const string LoginField = "login:";
    private const string OldMark = "old:";
    private const string LinkField = "link:";

    /// <summary>Browsers keep a cookie for at most 400 days, and <c>limits.max_ttl</c> often has that value too.</summary>
    private static readonly TimeSpan s_maxCookieAge = TimeSpan.FromDays(399);

    /// <summary>Longer than a lost command can be under way, and than the clocks of two web servers differ.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan s_lastUseStep = TimeSpan.FromMinutes(1);

    /// <summary>For the logins of one user. It shrinks when Holdfast refuses a hash as too large.</summary>
    private long _maxBytes = 4 * 1024 * 1024;

    public Connection Connection => connection;

    public TimeProvider Time => time;

    public DateTimeOffset Now => time.GetUtcNow();

    public static DateTimeOffset ExpiryAfter(DateTimeOffset issued, TimeSpan cookieAge) => issued + Limit(cookieAge);

    /// <summary>The TTL that a hash can get for a cookie of this age.</summary>
    public static TimeSpan TtlFor(TimeSpan cookieAge) => Limit(cookieAge) + (2 * s_margin);

    /// <summary>Returns null if the login has ended.</summary>
    public async Task<LoginRecord?> FindAsync(LoginAddress login, CancellationToken cancellationToken)
    {
        string? text = await connection.ReadAsync(
            redis => redis.HashGetAsync(Prefix + login.Owner, LoginField + login.Id),
            cancellationToken
        );
        return text is not null && LoginRecord.Parse(login.Id, text) is var record && record.Expires > Now ? record : null;
    }

    public async Task<IndexContent> ReadAsync(string owner, CancellationToken cancellationToken)
    {
        var fields = await ReadFieldsAsync(owner, cancellationToken);
        return new(
            owner,
            [.. Named(LoginField).Select(id => LoginRecord.Parse(id, fields[LoginField + id]))],
            [.. Named(OldMark)],
            [.. Named(LinkField)],
            fields.GetValueOrDefault("no-takeover")
        );

        IEnumerable<string> Named(string start) =>
            fields.Keys.Where(name => name.StartsWith(start, StringComparison.Ordinal)).Select(name => name[start.Length..]);
    }

    public Task<Dictionary<string, string>> ReadSitesAsync(CancellationToken cancellationToken) =>
        ReadFieldsAsync(Sites, cancellationToken);

    /// <summary>Returns false if a full store refuses it. Existing users must still log in.</summary>
    public async Task<bool> TryAddSiteAsync(string field, DateTimeOffset expires, string text)
    {
        try
        {
            await RunAsync(
                LoginScripts.AddSite,
                Sites,
                field,
                FormattableString.Invariant($"{expires.ToUnixTimeMilliseconds()} {text}")
            );
            return true;
        }
        catch (RedisServerException refusal) when (Connection.IsDiskFull(refusal))
        {
            connection.Logger.SiteNotListed(refusal);
            return false;
        }
    }

    public Task LinkAsync(string owner, string linkedOwner, DateTimeOffset expires) =>
        RunAsync(LoginScripts.Link, owner, LinkField + linkedOwner, (expires + s_margin).ToUnixTimeMilliseconds());

    /// <summary>Returns false if a lost attempt has added this login, and it has ended since.</summary>
    public Task<bool> TryAddAsync(string owner, LoginRecord record) => TryAddAsync(owner, record, "new:", markedUntil: Now, "");

    /// <summary>Returns false if this old cookie has ended, or if all logins of its user have ended since that read.</summary>
    public Task<bool> TryTakeOverAsync(IndexContent read, LoginRecord record) =>
        TryAddAsync(read.Owner, record, OldMark, markedUntil: record.Expires, read.TakeoverEnd ?? "");

    /// <summary>Stores nothing if the login has ended, the used cookie was replaced, or a response would overwrite a new cookie.</summary>
    /// <param name="ticket">That of the used cookie, or of a new one.</param>
    /// <param name="browser">Sealed anew, so that it opens for as long as the ticket does.</param>
    /// <param name="missed">The newest successor, if the browser had missed it when the request began.</param>
    public async Task<bool> TryRenewAsync(
        CookieName used,
        DateTimeOffset expires,
        StoredTicket ticket,
        string browser,
        StoredTicket? missed
    ) =>
        await MakingRoomAsync(used.Login, ticket.Sealed.Length, () =>
            RunAsync(
                LoginScripts.Renew,
                used.Login.Owner,
                LoginField + used.Login.Id,
                expires.ToUnixTimeMilliseconds(),
                used.SecretHash,
                missed?.SecretHash ?? "",
                ticket.SecretHash,
                ticket.Sealed,
                browser
            )
        ) == 1;

    public bool IsUseDue(LoginRecord record) => Now - record.LastUsed >= s_lastUseStep;

    /// <summary>Only the first use of a new cookie waits for its write, which ends all other cookies of the login.</summary>
    /// <param name="staysOpen">A Blazor tab or a hub's connection outlives its ticket. Its login must stay listed, so that it can still be ended.</param>
    /// <returns>False if another new cookie was used first.</returns>
    public async Task<bool> TryUseAsync(CookieName cookie, LoginRecord record, bool staysOpen)
    {
        var isValid = true;
        if (record.Ticket.SecretHash != cookie.SecretHash)
        {
            await connection.RenewOrWarnAsync(async () => isValid = await WriteAsync());
        }
        else if (IsUseDue(record) || (staysOpen && record.Expires - Now < s_margin / 2))
        {
            connection.RenewInBackground(cookie.Login.Id, WriteAsync);
        }

        return isValid;

        Task<bool> WriteAsync() =>
            TryRenewAsync(cookie, staysOpen ? Now + s_margin : Now, new(SecretHash: "", Sealed: ""), browser: "", missed: null);
    }

    public Task EndAsync(string owner, string[] ids) =>
        ids is []
            ? Task.CompletedTask
            : connection.WriteAsync(redis =>
                redis.HashDeleteAsync(Prefix + owner, Array.ConvertAll(ids, id => (RedisValue)(LoginField + id)))
            );

    public Task EndTakeoverAsync(string owner, string proof) =>
        MakingRoomAsync(new(owner, ""), proof.Length, () =>
            RunAsync(LoginScripts.EndTakeover, owner, (Now + s_maxCookieAge).ToUnixTimeMilliseconds(), proof)
        );

    /// <summary>Leaves a quarter of Holdfast's limit for marks and new cookies. Returns null for another error.</summary>
    private static long? FindMaxBytes(RedisServerException refusal) =>
        ValueLimit().Match(refusal.Message) is { Success: true } match
            ? long.Parse(match.ValueSpan, CultureInfo.InvariantCulture) * 3 / 4
            : null;

    [GeneratedRegex(@"(?<=limits\.max_value_bytes \()[0-9]{1,12}")]
    private static partial Regex ValueLimit();

    private static TimeSpan Limit(TimeSpan cookieAge) => cookieAge < s_maxCookieAge ? cookieAge : s_maxCookieAge;

    private async Task<Dictionary<string, string>> ReadFieldsAsync(string name, CancellationToken cancellationToken) =>
        (await connection.ReadAsync(redis => redis.HashGetAllAsync(Prefix + name), cancellationToken)).ToStringDictionary();

    private async Task<bool> TryAddAsync(
        string owner,
        LoginRecord record,
        string mark,
        DateTimeOffset markedUntil,
        string takeoverEnd
    )
    {
        var (text, until) = (record.Format(), (markedUntil + s_margin).ToUnixTimeMilliseconds());
        var ended = await MakingRoomAsync(new(owner, record.Id), text.Length, () =>
            RunAsync(LoginScripts.Add, owner, record.Id, text, mark, until, takeoverEnd, Volatile.Read(ref _maxBytes))
        );
        if (ended > 0)
        {
            connection.Logger.TooManyLogins(ended);
        }

        return ended >= 0;
    }

    /// <summary>If the hash would be beyond <c>limits.max_value_bytes</c>, ends the user's least recently used logins, and writes again.</summary>
    private async Task<long> MakingRoomAsync(LoginAddress kept, int addedBytes, Func<Task<long>> write)
    {
        try
        {
            return await write();
        }
        catch (RedisServerException refusal) when (FindMaxBytes(refusal) is { } maxBytes && addedBytes < maxBytes)
        {
            await RunAsync(LoginScripts.Shrink, kept.Owner, LoginField + kept.Id, maxBytes - addedBytes);
            Volatile.Write(ref _maxBytes, maxBytes);
            connection.Logger.IndexTooLarge(maxBytes);
            return await write();
        }
    }

    private Task<long> RunAsync(string script, string name, params RedisValue[] arguments) =>
        connection.RunAsync(script, Prefix + name, [Now.ToUnixTimeMilliseconds(), .. arguments]);
}
