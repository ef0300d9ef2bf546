using StackExchange.Redis;

namespace Holdfast.AspNetCore.Storage;

/// <summary>Stores all logins of a user in one hash. So no login can be valid and unlisted, and each change is atomic on Cassandra too.</summary>
/// <remarks>
/// The field <c>login:ID</c> has a <see cref="LoginRecord"/>. A mark, <c>new:ID</c> or <c>old:ID</c>, is written with it, and keeps a repeated command or an
/// old cookie from adding that login again. So a logout only deletes, which works on a full disk.
/// The hash expires with its last field, and each new login removes the expired fields.
/// </remarks>
internal sealed class LoginIndex(Connection connection, TimeProvider time)
{
    public const string Prefix = "holdfast:logins:";

    private const string LoginField = "login:";

    /// <summary>Browsers keep a cookie for at most 400 days, and <c>limits.max_ttl</c> often has that value too.</summary>
    public static readonly TimeSpan MaxCookieAge = TimeSpan.FromDays(399);

    /// <summary>Longer than a lost command can be under way, and than the clocks of two web servers differ.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan s_lastUseStep = TimeSpan.FromMinutes(1);

    public Connection Connection => connection;

    public TimeProvider Time => time;

    private DateTimeOffset Now => time.GetUtcNow();

    /// <summary>The TTL that a hash can get for a cookie of this age.</summary>
    public static TimeSpan TtlFor(TimeSpan cookieAge) => (cookieAge < MaxCookieAge ? cookieAge : MaxCookieAge) + (2 * s_margin);

    /// <summary>Returns null if the login has ended.</summary>
    public async Task<LoginRecord?> FindAsync(LoginAddress login, CancellationToken cancellationToken)
    {
        string? text = await connection.ReadAsync(
            redis => redis.HashGetAsync(Prefix + login.Owner, LoginField + login.Id),
            cancellationToken
        );
        return text is not null && LoginRecord.Parse(login.Id, text) is var record && record.Expires > Now ? record : null;
    }

    public async Task<IEnumerable<LoginRecord>> ListAsync(string owner, CancellationToken cancellationToken) =>
        from field in await connection.ReadAsync(redis => redis.HashGetAllAsync(Prefix + owner), cancellationToken)
        where field.Name.StartsWith(LoginField)
        let record = LoginRecord.Parse(field.Name.ToString()[LoginField.Length..], field.Value.ToString())
        where record.Expires > Now
        select record;

    /// <summary>Returns false if a lost attempt has added this login, and it has ended since.</summary>
    public Task<bool> TryAddAsync(string owner, LoginRecord record) => TryAddAsync(owner, record, "new:", markedUntil: Now);

    /// <summary>Returns false if this old cookie has ended, alone or with all logins of its user.</summary>
    public Task<bool> TryTakeOverAsync(string owner, LoginRecord record) =>
        TryAddAsync(owner, record, "old:", markedUntil: record.Expires);

    /// <summary>Stores nothing if the login has ended, or the used cookie has a successor that must stay. Returns the time of that successor.</summary>
    /// <param name="ticket">That of the used cookie, or of a new one.</param>
    /// <param name="missed">A successor that may be replaced.</param>
    public async Task<(bool IsStored, DateTimeOffset? Successor)> RenewAsync(
        CookieName used,
        DateTimeOffset expires,
        StoredTicket ticket,
        StoredTicket? missed = null
    )
    {
        var reply = await RunAsync(
            LoginScripts.Renew,
            used.Login.Owner,
            LoginField + used.Login.Id,
            expires.ToUnixTimeMilliseconds(),
            used.SecretHash,
            missed?.SecretHash ?? "",
            ticket.SecretHash,
            ticket.Sealed,
            ticket.Issued.ToUnixTimeMilliseconds()
        );
        return (reply == 1, reply > 1 ? DateTimeOffset.FromUnixTimeMilliseconds(reply) : null);
    }

    /// <summary>Only the first use of a new cookie waits for its write, which ends the earlier cookie of the login.</summary>
    /// <param name="isTab">A Blazor tab outlives its ticket. Its login must stay listed, so that it can still be ended.</param>
    public async Task NoteUseAsync(CookieName cookie, LoginRecord record, bool isTab)
    {
        if (record.Successor?.SecretHash == cookie.SecretHash)
        {
            await connection.RenewOrWarnAsync(WriteAsync);
        }
        else if (Now - record.LastUsed >= s_lastUseStep || (isTab && record.Expires - Now < s_margin / 2))
        {
            connection.RenewInBackground(cookie.Login.Id, WriteAsync);
        }

        Task WriteAsync() => RenewAsync(cookie, isTab ? Now + s_margin : Now, new(SecretHash: "", Sealed: ""));
    }

    public Task EndAsync(LoginAddress login) =>
        connection.WriteAsync(redis => redis.HashDeleteAsync(Prefix + login.Owner, LoginField + login.Id));

    public async Task EndAllAsync(string owner, string? exceptId, bool endsTakeover)
    {
        try
        {
            if (endsTakeover)
            {
                await RunAsync(LoginScripts.EndTakeover, owner, (Now + MaxCookieAge).ToUnixTimeMilliseconds());
            }
        }
        finally
        {
            // A full disk refuses the mark. The caller learns that, and the known logins still end.
            await RunAsync(LoginScripts.EndAll, owner, LoginField + exceptId);
        }
    }

    private async Task<bool> TryAddAsync(string owner, LoginRecord record, string mark, DateTimeOffset markedUntil)
    {
        var ended = await RunAsync(
            LoginScripts.Add,
            owner,
            record.Id,
            record.Format(),
            mark,
            (markedUntil + s_margin).ToUnixTimeMilliseconds()
        );
        if (ended > 0)
        {
            connection.Logger.TooManyLogins(ended);
        }

        return ended >= 0;
    }

    private Task<long> RunAsync(string script, string owner, params RedisValue[] arguments) =>
        connection.RunAsync(script, Prefix + owner, [Now.ToUnixTimeMilliseconds(), .. arguments]);
}
