using Holdfast.Operations;
using Holdfast.Transactions;
using Holdfast.Transactions.Indexing;
using Holdfast.Users;

namespace Holdfast.Admin;

/// <summary>The user whom an operator means: either one of Holdfast.AspNetCore, or one of the index of users.</summary>
internal closed record UserChoice
{
    private const string HowToName = "Name the application with --database, --key-prefix and --guard";

    /// <exception cref="AdminException">The question is ambiguous, or cannot be answered here.</exception>
    /// <param name="site">The name of a site with the package; null for any application.</param>
    public static async Task<UserChoice> FindAsync(
        SessionService service,
        UserQuestion question,
        string? site,
        CancellationToken cancellation
    )
    {
        var databases = await EndEndpoint.ListDatabasesAsync(service, question.Database, cancellation);
        var mayBePackage = question is { Prefix: null, Guard: null } && question.MayUse([]);
        var logins = mayBePackage ? await LoginChoice.OfUserAsync(service, question.Id, site, databases) : null;
        var (indexed, obstacle) = site is null ? await AskIndexAsync(service, question) : (null, null);
        if (logins is { HasSites: true } || (logins is not null && site is not null))
        {
            var isInPackage = logins.Obstacle is not null || logins.Logins.Any();
            if (indexed is not { Sessions: [_, ..] } || (isInPackage && !indexed.Live.Any()))
            {
                return logins.Obstacle is { } unclear ? throw AdminException.BadRequest(unclear) : new OfPackage(logins);
            }

            if (isInPackage)
            {
                throw AdminException.BadRequest(
                    $"This id has logins of Holdfast.AspNetCore, and sessions with the {indexed.User!.Value.Application}. Name one with --site or --key-prefix."
                );
            }
        }

        return indexed is not null
            ? new OfIndex(indexed)
            : throw AdminException.BadRequest(obstacle ?? "Give either --site or --key-prefix.");
    }

    private static async Task<(UserSessions? Sessions, string? Obstacle)> AskIndexAsync(
        SessionService service,
        UserQuestion question
    )
    {
        try
        {
            var found = await new UserRequest<UserSessions>(service, users =>
                users.FindAsync(question, current: null)
            ).AskAsync();
            return found.User is null ? (null, UserSessions.NoUserYet) : (found, null);
        }
        catch (UserQuestionException ambiguous)
        {
            return (null, $"{HowToName}: {ambiguous.Message}.");
        }
        catch (OperationException unusable) when (unusable.Outcome == Outcome.Invalid)
        {
            return (null, $"Holdfast cannot look the user up, because {unusable.Message}");
        }
    }

    internal sealed record OfPackage(LoginChoice Logins) : UserChoice;

    /// <param name="Found">Its user is not null.</param>
    internal sealed record OfIndex(UserSessions Found) : UserChoice;
}
