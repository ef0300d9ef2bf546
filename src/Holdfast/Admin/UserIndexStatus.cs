using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Users;

namespace Holdfast.Admin;

/// <summary>Tells the status whether the index of users can answer. This class does no I/O.</summary>
internal static class UserIndexStatus
{
    /// <param name="applications">Those that have sessions in use.</param>
    public static string Describe(UserIndex index, IEnumerable<SessionKeys> applications, long nowMs)
    {
        if (index.Obstacle is { } obstacle)
        {
            return $"Not in use, because {obstacle.Explain("")}";
        }

        var completeFromMs = index.CompleteFromMs(index.Head);
        var state =
            completeFromMs <= nowMs
                ? "Complete."
                : $"Incomplete{UserStory.Until(completeFromMs, nowMs)}. An older session enters at its next use.";
        var withoutUser = applications
            .Where(keys =>
                keys.Framework != FrameworkVariants.Package.Title
                && index.Head?.Applications.Exists(known => Has(keys, known)) is not true
            )
            .Select(keys => $"{keys.Pattern} in database {keys.Database}")
            .ToList();
        return withoutUser is []
            ? state
            : $"{state} No session of {string.Join(" or of ", withoutUser)} has a user. If users log in there, set sessions.user_attribute.";
    }

    /// <summary>A pattern is the common start of the keys in use, and can be shorter or longer than the prefix.</summary>
    private static bool Has(SessionKeys keys, KnownApplication known) =>
        (keys.Pattern.TrimEnd('*'), known.Application) is var (start, (database, prefix, _))
        && database == keys.Database
        && (start.StartsWith(prefix, StringComparison.Ordinal) || prefix.StartsWith(start, StringComparison.Ordinal));
}
