using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Requests;
using Holdfast.Users;
using Holdfast.Values;

namespace Holdfast.Transactions.Indexing;

/// <summary>What one attempt of a transaction changes in the index of users. Only a login, or a command about users, needs one.</summary>
public sealed class IndexChanges(UserIndex index, Transaction transaction, IndexEdit edit)
{
    private readonly List<Entering> _entering = [];
    private readonly List<KeySlot> _leftOut = [];

    /// <summary>It has the edits of the commands. The rows of new sessions follow at the commit, because a logout can still drop their saves.</summary>
    public IndexEdit Edit => edit;

    /// <summary>Whether a command has changed the index. The commit cannot go on without such a change.</summary>
    public bool IsDemanded { get; private set; }

    /// <summary>Call this after a command has changed the <see cref="Edit"/>.</summary>
    public void Demand(Changes level)
    {
        IsDemanded = true;
        transaction.Require(level);
    }

    /// <summary>Reads what the index needs for a write whose stamp is unknown, and gives the write its stamp.</summary>
    /// <param name="label">Null to keep the session's label.</param>
    /// <returns>False unless the key is the session of a user.</returns>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async ValueTask<bool> EnterAsync(KeySlot slot, byte[]? label = null)
    {
        // A MULTI can label a session, and then write it again. Without such a command, each session enters only once.
        if (IsDemanded)
        {
            label ??= _entering.Find(one => one.Slot == slot)?.Label;
            _entering.RemoveAll(one => one.Slot == slot);
        }

        var view = SessionStamps.IsLargeHash(slot)
            ? ValueView.Of(await ((IHashValue)slot.Value!).SelectAsync(index.Finder.FieldsOfLargeHash))
            : slot.View;
        var session = index.Recognizer.Recognize(slot.Key, view);
        var users = session is null ? [] : index.UsersOf(slot.Key, session.Value.With(slot.Shortened));
        var stored = await ReadStampAsync(slot);
        if (users is [])
        {
            return false;
        }

        // A save that looks for no tombstone is kept from a session that the index has ended only by the check of the user's record.
        var (owners, nowMs) = (UserIndex.OwnersOf(users), transaction.NowMs);
        var isProtected = index.Tombstones.Final.ProtectionOf(slot.Key, session!.Value) != Protection.None;
        var isMoved = slot.Order.Has(Intent.MoveTo);
        var isKept =
            !isMoved
            && stored?.Epoch == index.Epoch
            && stored.Owners.SequenceEqual(owners)
            && Coverage.IsCurrent(stored.CoveredUntilMs, slot.ExpiresAtMs);
        slot.Owners = isKept ? stored : null;
        if (isKept && label is null && (isProtected || slot.Dependency != Dependency.None))
        {
            return true;
        }

        var row = index.RowOf(slot.Key, slot.ExpiresAtMs, nowMs);
        row = row with { CoveredUntilMs = isKept ? stored!.CoveredUntilMs : row.CoveredUntilMs };
        var epoch = (await edit.ReadHeadAsync()).Epoch;
        foreach (var user in users)
        {
            var earlier = (await edit.ReadAsync(user.Owner)).LastRowOf(row.Digest);
            var hadUser = slot.EarlierOwners!.Contains(user.Owner) && !isMoved;
            if (!hadUser && slot.Change == ChangeKind.Put && earlier?.End is { IsDelete: true } end)
            {
                if (!isProtected && !isMoved && end.IsForced && nowMs < end.AtMs + Tombstone.OperatorLeadMs)
                {
                    slot.DroppedBy = TombstoneKind.Final;
                }

                // A store that commits in steps drops this save only after the index has changed.
                if (
                    isProtected
                    && !index.Tombstones.AreAtomic
                    && session.Value.Reuse == IdReuse.Never
                    && nowMs < end.AtMs + index.Tombstones.Final.Ttl.TotalMilliseconds
                )
                {
                    return true;
                }
            }

            // The limit can end only sessions that are stored, so the logins of one user must not share a commit.
            var sharing =
                index.Limit > 0 && !hadUser && !isMoved ? _entering.Count(one => one.User == user && !one.HadUser) : (int?)null;
            if (sharing > 0 && transaction.IsBatch)
            {
                throw new AttemptException(new Attempt.Split());
            }

            var limited = edit[user.Owner].Rows.Count + sharing >= index.Limit;
            var others = limited ? await edit.LookAsync(user.Owner, user.Application.Database) : [];

            // Where the index goes first, an earlier attempt of this login has left its row.
            var isRepeat =
                !index.Tombstones.AreAtomic && earlier is { End: null } && nowMs - earlier.EnteredMs < Tombstone.OperatorLeadMs;

            // A page that has found this user logged in only changes the session's id.
            var isNewId =
                session.Value.Framework.HasConnectionPerPage
                && slot.Requester.Notes?.LoadedOwners?.Owners.Contains(user.Owner) is true;
            var own = row with { HasEnteredAtLogin = !hadUser && !isNewId && slot.Change == ChangeKind.Put };
            _entering.Add(new(slot, user, own, hadUser || isRepeat, label, others));
        }

        slot.Owners = slot.Change == ChangeKind.Check ? null : new(owners, epoch, row.CoveredUntilMs);
        return true;
    }

    /// <summary>The edit with the rows of the sessions whose writes no logout has dropped.</summary>
    public IndexEdit Complete()
    {
        var whole = edit.Fork();
        foreach (var (slot, (application, owner), entering, hadUser, label, others) in _entering)
        {
            if (slot.DroppedBy is not null)
            {
                continue;
            }

            var row = slot.Order.Has(Intent.MoveTo) ? FollowRename(whole, owner, entering) : entering;
            whole[owner] = whole[owner].Enter(row, continues: hadUser);
            whole[owner] = label is null ? whole[owner] : whole[owner].Change(row.Digest, one => one with { Label = label });
            whole.Head = whole.Head.With(application, row.CoveredUntilMs, transaction.NowMs);
            if (others.Count > 0)
            {
                // The commit's other logins of this user need room too, and its logouts make some.
                var room =
                    index.Limit
                    + 1
                    - _entering.Count(one => one.User.Owner == owner && one is { HadUser: false, Slot.DroppedBy: null });
                var rest = others.Where(other =>
                    !other.Row.IsOf(row.Digest) && !whole.HasEnded(other.Row) && !IsDeletedHere(other.Row)
                );
                whole.End(
                    owner,
                    application.Database,
                    [.. UserSession.BeyondLimit(rest, Math.Max(room, 1))],
                    EndCause.Limit,
                    Origins.Limit
                );
            }
        }

        return whole;
    }

    /// <summary>Lets the sessions be stored without their rows. Users must be able to log in, even if the index cannot be written.</summary>
    public void GiveUp(IEnumerable<KeySlot> slots)
    {
        foreach (var slot in slots.Where(slot => slot.Stores))
        {
            slot.Owners = null;
            _leftOut.Add(slot);
            index.Queue.NoteGap(CompletenessWatch.EndOfGap(slot.ExpiresAtMs, transaction.NowMs));
        }

        _entering.Clear();
    }

    /// <inheritdoc cref="GiveUp(IEnumerable{KeySlot})"/>
    public void GiveUp() => GiveUp([.. _entering.Select(one => one.Slot)]);

    /// <summary>Whether the commit has anything to do for the index.</summary>
    public bool IsNeeded => IsDemanded || _entering.Exists(one => one.Slot.DroppedBy is null);

    /// <summary>Call this when the commit has taken effect.</summary>
    public void NoteCommitted()
    {
        _leftOut.ForEach(slot => index.Queue.Enter(slot.Key));
        foreach (var (slot, (application, owner), _, _, _, _) in _entering.Where(one => one.Slot.DroppedBy is null))
        {
            if (slot.Owners is { } stamp)
            {
                index.Seen.NoteUser(slot.Key, stamp, transaction.NowMs);
            }

            if (edit[owner].WantsTidying(transaction.NowMs))
            {
                index.Queue.Add(new IndexJob.Tidy(owner, application.Database));
            }
        }
    }

    /// <summary>The session keeps its start and its label under the new id.</summary>
    private IndexedSession FollowRename(IndexEdit whole, UInt128 owner, IndexedSession row)
    {
        foreach (var source in transaction.Slots)
        {
            if (
                source is { IsRenamed: true, Deletes: true }
                && whole[owner].LastRowOf(Tombstones.DigestOf(source.Key)) is { End: null } old
            )
            {
                whole[owner] = whole[owner].Change(old.Digest, _ => old with { End = new(EndCause.Renamed, row.EnteredMs) });
                return row with { EnteredMs = old.EnteredMs, HasEnteredAtLogin = old.HasEnteredAtLogin, Label = old.Label };
            }
        }

        return row;
    }

    private bool IsDeletedHere(IndexedSession row) =>
        transaction.Slots.ToArray().Any(slot => slot.Change == ChangeKind.Delete && row.IsOf(Tombstones.DigestOf(slot.Key)));

    /// <summary>Also sets <see cref="KeySlot.EarlierOwners"/>. The commit does not depend on this read, so it causes no conflict.</summary>
    private async ValueTask<OwnerStamp?> ReadStampAsync(KeySlot slot)
    {
        if (slot.IsRead && (slot.Basis is null or { Owners: not null } || slot.HoldsValue))
        {
            slot.EarlierOwners = slot.Basis is { } basis ? basis.Owners?.Owners ?? index.OwnersInValue(slot.Key, basis) : [];
            return slot.Basis?.Owners;
        }

        var read = await transaction.Calls.ReadAsync(slot.Key);
        using var value = read.Entry?.Value;
        if (!read.IsDamaged) // a save replaces a damaged entry
        {
            read.Result.ThrowIfFailed();
        }

        slot.EarlierOwners = read.Entry is { } entry ? entry.Owners?.Owners ?? index.OwnersInValue(slot.Key, entry) : [];
        return read.Entry?.Owners;
    }

    /// <param name="HadUser">Whether the stored session has this user already.</param>
    /// <param name="Others">The user's sessions if the limit may end some, and otherwise none.</param>
    private sealed record Entering(
        KeySlot Slot,
        User User,
        IndexedSession Row,
        bool HadUser,
        byte[]? Label,
        IReadOnlyList<UserSession> Others
    );
}
