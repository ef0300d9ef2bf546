using System.Text;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Watching;
using Holdfast.Watching.Stories;
using static Holdfast.Watching.Wording;

namespace Holdfast.Admin;

/// <summary>The answer of <c>holdfast sessions why</c> for logins of Holdfast.AspNetCore.</summary>
internal sealed class LoginStory(UserWatch users, long nowMs)
{
    private const int MaxListed = 20;

    /// <summary>Returns null if nothing is known of these logins themselves. Their key may still have a story, such as a flush.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task<SessionStory?> TellAsync(LoginChoice choice, CancellationToken cancellationToken)
    {
        var logins = choice.Logins.OrderByDescending(one => one.Login.LastUsedMs).ToList();
        var field = Encoding.Latin1.GetBytes(choice.Field ?? "");
        var records = await users.History.ReadAsync(
            choice.Indexes.Select(index => LoginKeys.HistoryKeyOf(index.Key, field)),
            RecordKind.Deleted,
            cancellationToken
        );
        var (index, end) = choice.Indexes.Zip(records).MaxBy(one => one.Second?.AtMs ?? 0);
        var subject = choice.Field is null ? "The user's last login" : "The login";
        if (logins.FindAll(one => one.Login.ExpiresAtMs > nowMs) is [var (key, _), ..] live)
        {
            string[] lastEnd = end is null ? [] : [$"A login of this user ended at {Time(end.AtMs, nowMs)}, by {end.By}."];
            var summary = choice.Field is null
                ? $"The user has {live.Count} {(live.Count == 1 ? "login" : "logins")}."
                : "The login is live.";
            string[] replaced = choice.Field is null
                ? []
                : ["If this cookie still fails, a newer one has replaced it, or the site has lost its key ring."];
            return new("live", summary, [.. live.Take(MaxListed).Select(one => Describe(one.Login)), .. lastEnd, .. replaced])
            {
                Database = DatabaseOf(key),
                ExpiresAt = DateOf(live.Max(one => one.Login.ExpiresAtMs)),
            };
        }

        if (logins is [var (expiredKey, expired), ..] && !(end?.AtMs > expired.ExpiresAtMs))
        {
            return new("expired", $"{subject} expired at {Time(expired.ExpiresAtMs, nowMs)}.", [])
            {
                Database = DatabaseOf(expiredKey),
                EndedAt = DateOf(expired.ExpiresAtMs),
            };
        }

        return end is null
            ? null
            : new("deleted", $"{subject} was ended at {Time(end.AtMs, nowMs)} by {end.By}.", [])
            {
                Database = DatabaseOf(index.Key),
                EndedAt = DateOf(end.AtMs),
                By = end.By,
            };
    }

    /// <summary>For logins without a record of their own.</summary>
    /// <param name="ofIndex">The story of their key.</param>
    public static SessionStory WithoutRecord(SessionStory ofIndex) =>
        ofIndex.State is "live" or "unknown"
            ? new(
                "unknown",
                "There is no such login, and no record of its end.",
                [
                    "It may have expired, or ended before sessions.history began. The site's log warns if a user had too many logins.",
                ]
            )
            : ofIndex;

    private static int? DatabaseOf(SessionKey key) => Databases.DatabaseOf(key.Utf8.Span);

    private string Describe(StoredLogin login) =>
        $"Started at {Time(login.StartedMs, nowMs)}, last used at {Time(login.LastUsedMs, nowMs)}, and valid until {Time(login.ExpiresAtMs, nowMs)}.";
}
