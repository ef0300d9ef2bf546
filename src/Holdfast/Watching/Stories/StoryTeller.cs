using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Watching.Sampling;
using static Holdfast.Watching.Wording;

namespace Holdfast.Watching.Stories;

/// <summary>Chooses the key that a cookie most likely means, and puts its facts into words. This class does no I/O.</summary>
/// <param name="keepsExpired">Whether the store can tell that a key has expired.</param>
/// <param name="alarm">The instance's alarm of the last hour.</param>
internal sealed class StoryTeller(long nowMs, long retentionMs, bool keepsExpired, UserLoss? alarm)
{
    /// <param name="candidates">Each possible key in each database.</param>
    /// <param name="database">Null for any.</param>
    /// <param name="encrypter">The framework that has encrypted the cookie; null if none has.</param>
    public SessionStory Tell(IReadOnlyList<KeyFacts> candidates, int? database, Framework? encrypter)
    {
        if (encrypter is not null && candidates.All(one => one is { LiveUntilMs: null, End: null, LastHitMs: null }))
        {
            var problem = $"{encrypter.Title} has encrypted this cookie, so Holdfast cannot tell which session it means.";
            var flushes = candidates
                .Where(one => FlushOf(one) is not null)
                .Select(one => Flush(one.Database, one.Flush!, nowMs))
                .Distinct();
            return new("unknown", problem, [encrypter.Cookie.HowToDecrypt!, .. flushes, .. ListAlarm()])
            {
                Database = database,
                OtherDatabases = [],
            };
        }

        var ranked = candidates.Where(one => one.Database == (database ?? one.Database)).OrderByDescending(Rank).ToList();
        var key = ranked.FirstOrDefault() ?? new(database ?? 0);
        var end = key.LiveUntilMs is null ? EndOf(key) : null;
        var trouble = candidates.Select(one => one.Trouble).MaxBy(record => record?.AtMs ?? 0);
        int[] others =
        [
            .. candidates.Where(one => one.LiveUntilMs is not null).Select(one => one.Database).Except([key.Database]),
        ];
        var (state, summary) = key.LiveUntilMs is { } untilMs ? ("live", DescribeLive(key, untilMs)) : Describe(key, end);
        return new(
            state,
            summary,
            [
                .. ListEvents(key, end, trouble).OrderBy(one => one.AtMs).Select(one => one.Text),
                .. ListAdvice(key, end, others),
                .. ListEnded(ranked.Skip(1)),
            ]
        )
        {
            Database = key.LiveUntilMs is null && end is null ? database : key.Database,
            ExpiresAt = key.LiveUntilMs is > 0 and var expiryMs ? DateOf(expiryMs) : null,
            EndedAt = end is null ? null : DateOf(end.AtMs),
            TtlSeconds = (end?.Seconds ?? key.TtlSeconds) is > 0 and var seconds ? seconds : null,
            By = end?.By is [_, ..] by ? by : null,
            FailedAt = trouble is null ? null : DateOf(trouble.AtMs),
            OtherDatabases = others,
        };
    }

    private static (bool, bool, long, bool, long) Rank(KeyFacts key) =>
        (
            key.LiveUntilMs is not null,
            key.Loss is not null,
            key.End?.AtMs ?? 0,
            key.LastHitMs is not null,
            FlushOf(key)?.AtMs ?? 0
        );

    /// <summary>
    /// The loss that the sample has seen goes first, because Laravel saves a lost session again, and deletes it at the login that follows. A flush leaves
    /// no record for each key, so it is otherwise the answer only if the key has no end of its own.
    /// </summary>
    private static KeyRecord? EndOf(KeyFacts key) =>
        key.Loss is { Record: { } lost } && !(key.End?.AtMs - key.Loss.AtMs > Spans.InUseMs) ? lost
        : key.End is null || key.End.AtMs < key.LastHitMs ? FlushOf(key) ?? key.End
        : key.End;

    private static KeyRecord? FlushOf(KeyFacts key) =>
        key.IsFlushOfCache || key.Flush?.SeenAtMs < key.LastHitMs ? null : key.Flush;

    private static string WithTtl(int seconds) => seconds > 0 ? $", with a TTL of {Duration(seconds)}" : "";

    private string At(long ms) =>
        $"{Time(ms, nowMs)} ({Duration(Math.Abs(nowMs - ms) / 1000)} {(ms > nowMs ? "from now" : "ago")})";

    private string DescribeLive(KeyFacts key, long untilMs) =>
        $"The session is live in database {key.Database}"
        + (untilMs == 0 ? ", and never expires." : $" until {At(untilMs)}{WithTtl(key.TtlSeconds)}.");

    private (string State, string Summary) Describe(KeyFacts key, KeyRecord? end) =>
        end?.Kind switch
        {
            RecordKind.Flushed => ("flushed", Flush(key.Database, end, nowMs)),
            RecordKind.Expired => ("expired", $"The session in database {key.Database} {DescribeEnd(end)}."),
            RecordKind.Deleted or RecordKind.Renamed => (
                "deleted",
                $"The session in database {key.Database} {DescribeEnd(end)}."
            ),
            null or RecordKind.Failed or RecordKind.Slow or RecordKind.Served => (
                "unknown",
                $"There is no such session, and no record of its end in the last {Duration(retentionMs / 1000)}."
            ),
        };

    private string DescribeEnd(KeyRecord end) =>
        end switch
        {
            { Kind: RecordKind.Expired } => $"expired at {At(end.AtMs)}{WithTtl(end.Seconds)}",
            { Kind: RecordKind.Renamed } => $"was renamed at {At(end.AtMs)} by {end.By}, as for a new id at a login",
            { Keys: >= KeyRecord.BulkKeys } => $"was deleted at {At(end.AtMs)} by {end.By}, in one command of {Keys(end.Keys)}",
            _ => $"was deleted at {At(end.AtMs)} by {end.By}",
        };

    /// <summary>All that has happened to the key, except the end that the summary names.</summary>
    private IEnumerable<(long AtMs, string Text)> ListEvents(KeyFacts key, KeyRecord? end, KeyRecord? trouble)
    {
        foreach (var other in ((KeyRecord?[])[key.Delete, key.Expiry]).OfType<KeyRecord>().Where(IsNotTheEnd))
        {
            yield return (
                other.AtMs,
                end is null ? $"An earlier session with this key {DescribeEnd(other)}. The present one may have no login."
                : other.AtMs < end.AtMs ? $"Before that, it {DescribeEnd(other)}."
                : $"The application saved it again, and it {DescribeEnd(other)}."
            );
        }

        if (key.Flush is { } flush && IsNotTheEnd(flush))
        {
            var effect = flush.AtMs < end?.AtMs ? " If the session existed then, that has logged its user out." : "";
            yield return (flush.AtMs, Flush(key.Database, flush, nowMs) + effect);
        }

        if (trouble is not null)
        {
            var what = trouble.Kind == RecordKind.Failed ? "failed" : $"took {Duration(trouble.Seconds)}, and ended";
            yield return (
                trouble.AtMs,
                $"A request for it {what} at {At(trouble.AtMs)}. Rails, Django and some others drop the cookie after an error "
                    + "or a timeout: docs/connect/frameworks.md has their guards."
            );
        }

        if (key.Loss is { Elsewhere: { } twins } elsewhere)
        {
            var where =
                elsewhere.Cause == LossCause.ChangedPrefix ? "under another key prefix" : $"in database {twins.Shape.Database}";
            yield return (elsewhere.AtMs, $"At {At(elsewhere.AtMs)}, the client {elsewhere.Client} looked for it {where}.");
        }

        if (key.Loss is { Cause: LossCause.LostWrites } lost)
        {
            yield return (
                lost.AtMs,
                $"At {At(lost.AtMs)}, it was gone without a delete or an expiry. A restore or a failover may have lost it."
            );
        }

        if (key is { LiveUntilMs: not null, LastHitMs: { } hitMs })
        {
            yield return (hitMs, $"A client last found it at this instance at {At(hitMs)}.");
        }

        bool IsNotTheEnd(KeyRecord record) => record.Kind != end?.Kind || Math.Abs(record.AtMs - end.AtMs) > Spans.PageMs;
    }

    private IEnumerable<string> ListAdvice(KeyFacts key, KeyRecord? end, int[] others)
    {
        if (key.LockedUntilMs is { } untilMs)
        {
            yield return untilMs == 0
                ? "Its lock is held, and never expires, so the user's pages wait or fail. If no page is running, delete that lock."
                : $"Its lock is held until {At(untilMs)}. The user's other pages wait or fail until its holder releases it.";
        }

        if (others.Length > 0)
        {
            yield return $"Its key is present in another database: {string.Join(", ", others)}. Check which one each web server uses.";
        }

        if (key is { LiveUntilMs: null, End: null, LastHitMs: null } && others.Length == 0)
        {
            yield return end is null
                ? "It may have ended earlier, or a restore may have lost it. If the application has its own key prefix, name it in sessions.frameworks, or add --key-prefix."
                : "A flush keeps no list of its keys, so a mistyped key or a missing --key-prefix gets this answer too.";
        }

        if (key.LiveUntilMs is null && end is null or { Kind: RecordKind.Flushed } && !keepsExpired)
        {
            yield return "This storage keeps nothing of an expired session, so it may have expired.";
        }

        foreach (var note in end is null ? ListAlarm() : [])
        {
            yield return note;
        }
    }

    /// <summary>A header can have the cookies of several applications. A live session must not hide one that has ended.</summary>
    private IEnumerable<string> ListEnded(IEnumerable<KeyFacts> keys) =>
        from key in keys
        where key.LiveUntilMs is null && (key.End is not null || key.LastHitMs is not null)
        let end = EndOf(key)
        where end is not null
        select $"The text also fits another key. {Describe(key, end).Summary}";

    private string[] ListAlarm() =>
        alarm is null
            ? []
            : [$"An alarm of {At(alarm.Since.ToUnixTimeMilliseconds())} may concern this user too. {alarm.Summary}"];
}
