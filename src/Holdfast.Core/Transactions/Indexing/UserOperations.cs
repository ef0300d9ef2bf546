using System.Text;
using Holdfast.Frameworks;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Holdfast.Users;

namespace Holdfast.Transactions.Indexing;

/// <summary>The sessions of one user, as the index has them.</summary>
/// <param name="User">Null if nobody has logged in to any application yet.</param>
/// <param name="Sessions">The oldest first, with the ended ones.</param>
/// <param name="CompleteFromMs">Until then, a session that is older than the index may be missing.</param>
/// <param name="HasOverflowed">True if the user has had more sessions than the index takes, and those may still be live.</param>
public sealed record UserSessions(
    User? User,
    IReadOnlyList<UserSession> Sessions,
    long CompleteFromMs,
    bool HasOverflowed,
    long NowMs
)
{
    public const string NoUserYet =
        "Holdfast has found no user in any session yet. If users log in, name the attribute with their id in sessions.user_attribute.";

    /// <summary>For a request that has ended sessions: how many of them were live.</summary>
    public int Ended { get; init; }

    public IEnumerable<UserSession> Live => Sessions.Where(session => session.IsLive);

    public bool IsComplete => User is not null && CompleteFromMs <= NowMs && !HasOverflowed;

    /// <summary>An empty answer would tell a site without <c>sessions.user_attribute</c> that its user is logged out.</summary>
    /// <exception cref="OperationException">No application is known.</exception>
    public UserSessions OfKnownApplication() => User is null ? throw new OperationException(NoUserYet, Outcome.Invalid) : this;

    /// <summary>For a request that should have ended all sessions.</summary>
    public static string DescribeOverflow(int ended) =>
        $"{ended} sessions were ended, but the user has had more than the {UserRecord.MaxRows} that the index takes. "
        + "Search for the rest with 'holdfast sessions end --attribute user=ID'";
}

/// <summary>What applications and operators ask of the index of users, within a transaction. Both listeners and the admin API share it.</summary>
public readonly struct UserOperations(UserIndex index, Transaction transaction)
{
    public Labels Labels => index.Labels;

    /// <exception cref="OperationException">The index is not kept at present.</exception>
    private IndexEdit Edit =>
        index.Obstacle is { } obstacle
            ? throw new OperationException(obstacle.Explain(""), Outcome.Invalid, Refusal.Unsupported(obstacle, ""))
            : transaction.IndexChanges.Edit;

    public static bool IsRowOf(IndexedSession row, SessionKey? key) =>
        key is { } session && row.IsOf(Tombstones.DigestOf(session));

    /// <summary>The test for <see cref="End"/>.</summary>
    /// <param name="handle">Null for all sessions.</param>
    /// <param name="spared">Null to spare none.</param>
    public static Func<IndexedSession, bool> Choose(string? handle, SessionKey? spared) =>
        row => row.Handle == (handle ?? row.Handle) && !IsRowOf(row, spared);

    public ValueTask<IndexHead> ReadHeadAsync() => Edit.ReadHeadAsync();

    /// <summary>Finds the sessions that an application asks for.</summary>
    /// <param name="current">The key of a session of the asking application, which then needs no other name. It need not exist.</param>
    /// <exception cref="UserQuestionException">The question is ambiguous.</exception>
    public async ValueTask<UserSessions> FindAsync(UserQuestion question, SessionKey? current)
    {
        var head = await ReadHeadAsync();
        var application =
            current is { } key && question.Prefix is null
                ? await FindApplicationAsync(question, head, key)
                : question.Choose(head, transaction.NowMs);
        if (application is { } chosen && !question.MayUse(Encoding.UTF8.GetBytes(chosen.Prefix)))
        {
            throw new UserQuestionException("this client has no rights for all sessions of that application", []);
        }

        return await FindAsync(application, question.Id);
    }

    /// <param name="application">Null for none.</param>
    public async ValueTask<UserSessions> FindAsync(Application? application, string userId)
    {
        var edit = Edit;
        transaction.NoteDone(Operation.Read);
        var completeFromMs = index.CompleteFromMs(await edit.ReadHeadAsync());
        if (application is not { } known)
        {
            return new(User: null, [], completeFromMs, HasOverflowed: false, transaction.NowMs);
        }

        var owner = known.OwnerOf(userId);
        var sessions = await edit.LookAsync(owner, known.Database);
        return new(
            new(known, owner),
            [.. sessions.Where(one => !(one.IsLive && edit.HasEnded(one.Row)))],
            completeFromMs,
            edit[owner].OverflowUntilMs > transaction.NowMs,
            transaction.NowMs
        );
    }

    /// <summary>Ends those of the found sessions that pass a test. Returns how many of them were live.</summary>
    /// <inheritdoc cref="IndexEdit.End" path="/param"/>
    public int End(UserSessions found, Func<IndexedSession, bool> isEnded, EndCause cause, string? origin)
    {
        transaction.NoteDone(Operation.Delete);
        if (found.User is not var (application, owner))
        {
            return 0;
        }

        var count = Edit.End(owner, application.Database, found.Sessions.Where(session => isEnded(session.Row)), cause, origin);
        if (Edit.HasChanges)
        {
            transaction.IndexChanges.Demand(Changes.Deletes);
        }

        return count;
    }

    /// <summary>Ends all found sessions, and removes the user's record.</summary>
    public int Erase(UserSessions found)
    {
        var count = End(found, static _ => true, EndCause.Operator, origin: null);
        if (found is { User.Owner: var owner } and ({ Sessions: [_, ..] } or { HasOverflowed: true }))
        {
            Edit[owner] = UserRecord.Empty with { OverflowUntilMs = found.HasOverflowed ? Edit[owner].OverflowUntilMs : 0 };
            transaction.IndexChanges.Demand(Changes.Deletes);
        }

        return count;
    }

    /// <summary>Returns false unless the key is the session of a user, and the index is kept.</summary>
    /// <remarks>Applications label a session at its login, which must not fail while the index rests for a move or an upgrade.</remarks>
    /// <param name="label">Empty to remove the label.</param>
    public async ValueTask<bool> LabelAsync(SessionKey key, ReadOnlyMemory<byte> label)
    {
        if (label.Length > Labels.MaxBytes)
        {
            throw OperationException.Beyond(
                $"a label has at most {Labels.MaxBytes} bytes",
                "Shorten the label in the application."
            );
        }

        if (
            index.Obstacle is not null
            || await transaction.ReadAsync(key) is null
            || !await transaction.IndexChanges.EnterAsync(transaction.FindSlot(key)!, Labels.Seal(label.Span))
        )
        {
            return false;
        }

        if (!index.Store.Supports(key, Need.Conditions) || transaction.FindSlot(key)!.Change == ChangeKind.Check)
        {
            transaction.ForgetRead(key); // a page that saves the session meanwhile is no conflict
        }

        transaction.NoteDone(Operation.Write);
        transaction.IndexChanges.Demand(Changes.Writes);
        return true;
    }

    /// <summary>The session itself shows its prefix, and under which guard it has this user. Of a missing one, only its key does.</summary>
    private async ValueTask<Application?> FindApplicationAsync(UserQuestion question, IndexHead head, SessionKey key)
    {
        using var value = transaction.Calls.EntryOf(await transaction.Calls.ReadAsync(key), key)?.Value;
        if (value is not null && index.Recognize(key, value.Entry) is { } session)
        {
            var usual = UserIndex.ApplicationOf(key, session.Framework);
            var own = Array.FindAll(index.UsersOf(key, session), user => user.Owner == user.Application.OwnerOf(question.Id));
            return question.Guard is { } guard ? usual with { Guard = guard }
                : own is [var only] ? only.Application
                : (question with { Prefix = usual.Prefix }).Choose(head, transaction.NowMs);
        }

        var name = Encoding.UTF8.GetString(Databases.NameOf(key).Span);
        var prefixes = question
            .ListVisible(head)
            .Select(known => known.Application.Prefix)
            .Where(prefix => IsPrefixOf(name, prefix));
        var prefix = prefixes.MaxBy(prefix => prefix.Length)
            ?? Encoding.UTF8.GetString(KeyNames.BeforeIdCharacters(Databases.NameOf(key).Span));
        return (question with { Prefix = prefix }).Choose(head, transaction.NowMs);

        static bool IsPrefixOf(string name, string prefix) =>
            name.StartsWith(prefix, StringComparison.Ordinal) && !name.AsSpan(prefix.Length).Contains(':');
    }
}
