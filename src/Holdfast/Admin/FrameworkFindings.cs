using Holdfast.Frameworks;
using Holdfast.Observing;

namespace Holdfast.Admin;

/// <summary>Warns the operator if the named frameworks do not fit the keys in use, or if a logout could not be final.</summary>
internal static class FrameworkFindings
{
    /// <param name="notFinal">A named framework whose recent logout could not be final; null for none.</param>
    public static IEnumerable<Finding> Of(IReadOnlyList<NamedFramework> named, UserReport users, Framework? notFinal)
    {
        if (named.Count > 0 && users.SessionKeys is [var commonest, ..] && users.SessionKeys.All(keys => keys.Basis != "setting"))
        {
            yield return new(
                Impact.Warning,
                $"The sessions in use have the keys {commonest.Pattern} in database {commonest.Database}, which sessions.frameworks does not name. "
                    + "So their logouts are not final, and their loss raises no alert. Correct the framework, its prefix or its database."
            );
        }
        else if (users.SessionKeys.Count > 0 && named.Where(one => one.LacksKeys).ToList() is [_, ..] unused)
        {
            yield return new(
                Impact.Warning,
                $"Other sessions are in use, but no key since the start has fitted '{string.Join("' or '", unused)}' of sessions.frameworks. "
                    + "If that application has users, their logouts are not final. Then correct its prefix or its database."
            );
        }

        if (notFinal is not null)
        {
            yield return new(
                Impact.Warning,
                $"A logout of {notFinal.Title} in the last hour was not final, so a slow page could undo it. "
                    + $"Its logouts are final only {notFinal.NeedsForFinalLogouts}."
            );
        }
    }
}
