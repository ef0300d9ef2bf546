using System.Collections.Concurrent;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Holdfast.Watching.Recognition;
using Holdfast.Watching.Sampling;
using static System.FormattableString;

namespace Holdfast.Watching;

/// <summary>Tells the status which applications have sessions here, and whether their logouts hold. It does no I/O. Thread-safe.</summary>
/// <param name="areLogoutsFinal">False with <c>sessions.final_logout: 0s</c>.</param>
internal sealed class ApplicationReports(bool areLogoutsFinal, Roster roster)
{
    private const int MostShown = 20;

    /// <summary>Clients choose the prefixes, and so the number of applications.</summary>
    private const int MostRemembered = 100;

    /// <summary>The status reports a logout without a delete for so long, because a small site has few logouts.</summary>
    private const long ReportMs = TimeSpan.MillisecondsPerDay;

    private readonly ConcurrentDictionary<(KeyShape Shape, KeyKind Kind), Logouts> _logouts = new();

    public void NoteStoppedSave(in SessionKey key, KeyKind kind)
    {
        if (LogoutsOf(key, kind) is { } logouts)
        {
            Interlocked.Increment(ref logouts.StoppedSaves);
        }
    }

    /// <summary>Returns the applications with the most sessions in use first. Call it from one thread.</summary>
    /// <param name="weight">For how many sessions each watched one stands.</param>
    public List<SessionKeys> List(IEnumerable<WatchedSession> sessions, long weight, long nowMs)
    {
        var inUse = sessions.Where(one => one.IsInUse(nowMs)).ToLookup(one => (one.Shape, one.Kind));
        foreach (var session in inUse.SelectMany(alike => alike).Where(one => one.HasLostUserBefore(nowMs - Spans.PageMs)))
        {
            LogoutsOf(session.Key, session.Kind)?.WithoutDeleteAtMs = nowMs;
        }

        // Without a framework, only many keys show where their common prefix ends.
        var applications = inUse
            .Where(alike => alike.Key.Kind.Framework is not null || alike.Count() >= SessionSample.Several)
            .Select(alike => alike.Key)
            .Union(_logouts.Keys);
        return
        [
            .. applications
                .OrderByDescending(one => inUse[one].Count())
                .Take(MostShown)
                .Select(one => Report(one.Shape, one.Kind, [.. inUse[one]], weight, nowMs)),
        ];
    }

    private static string Count(long count, string noun) => Invariant($"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    private SessionKeys Report(KeyShape shape, KeyKind kind, List<WatchedSession> inUse, long weight, long nowMs)
    {
        var logouts = _logouts.GetValueOrDefault((shape, kind));
        var (isFinal, sentence) = JudgeLogouts(kind, lacksDelete: nowMs - logouts?.WithoutDeleteAtMs < ReportMs);
        var stopped = kind.Protection == Protection.LaterDelete ? null : (long?)(logouts?.StoppedSaves ?? 0);
        var withoutTtl = weight * inUse.Count(one => one.NeverExpires);
        string?[] sentences =
        [
            sentence,
            stopped > 0 || (stopped == 0 && isFinal) ? $"Holdfast has stopped {Count(stopped.Value, "late save")}." : null,
            withoutTtl > 0 ? $"No TTL ends {Count(withoutTtl, "session")} in use, so only a logout frees the space." : null,
        ];
        return new(
            shape.Database,
            inUse is [] ? logouts!.Pattern : KeyNames.PatternOf(inUse.ConvertAll(one => one.Key), kind.Framework),
            weight * inUse.Count,
            kind.IsCertain ? "certain" : "setting"
        )
        {
            Framework = kind.Framework?.Title,
            AreLogoutsFinal = isFinal,
            StoppedSaves = stopped,
            WithoutTtl = withoutTtl,
            Summary = string.Join(' ', sentences.OfType<string>()),
        };
    }

    /// <param name="lacksDelete">Whether the application has lately saved a user's session without its user, and has not deleted it.</param>
    private (bool IsFinal, string Sentence) JudgeLogouts(KeyKind kind, bool lacksDelete) =>
        (kind.Protection, kind.Framework) switch
        {
            var (_, framework) when framework == FrameworkVariants.Package => (true, "Logouts are final."),
            _ when !areLogoutsFinal => (false, "Logouts are not final, because sessions.final_logout is 0s."),
            (Protection.None, null) => (false, "Logouts are final only if sessions.final_logout_prefixes has these keys."),
            (Protection.None, var framework) => (
                false,
                $"Logouts are not final. They are final only {framework.NeedsForFinalLogouts}."
            ),
            (_, { } framework) when Tombstones.WaitsForUpgrade(framework.Reuse, roster) => (
                false,
                "Logouts are not final until the last instance of version 0.7 is upgraded."
            ),
            (_, { } framework) when lacksDelete => (
                false,
                "Logouts are not final, because the application only removes the user from the session. "
                    + $"Let it delete the session with {framework.DeletedBy}."
            ),
            (_, { AllowsFinalLogouts: true, NeedsForFinalLogouts: { } need }) => (true, $"Logouts are final only {need}."),
            _ => (true, "Logouts that delete the session are final."),
        };

    /// <summary>Returns null if too many applications are known.</summary>
    private Logouts? LogoutsOf(SessionKey key, KeyKind kind) =>
        (KeyShape.Of(key), kind) is var application && _logouts.TryGetValue(application, out var known) ? known
        : _logouts.Count < MostRemembered
            ? _logouts.GetOrAdd(application, new Logouts(KeyNames.PatternOf([key], kind.Framework ?? UnknownFramework.Row)))
        : null;

    private sealed class Logouts(string pattern)
    {
        public long StoppedSaves;

        public string Pattern => pattern;

        public long? WithoutDeleteAtMs { get; set; }
    }
}
