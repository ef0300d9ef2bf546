using Holdfast.Storage;

namespace Holdfast.Users;

/// <summary>The sessions of one user, the oldest first. Each edit returns a copy. This class does no I/O.</summary>
/// <remarks>
/// <see cref="Encode"/> defines the stored format, which begins with a version byte.
/// An id that an application uses again has several rows, and only its last one can be live.
/// </remarks>
public sealed record UserRecord(List<IndexedSession> Rows)
{
    /// <summary>Further sessions stay valid, but get no row. An account that a thousand devices share must not log them out.</summary>
    public const int MaxRows = 1000;

    public const int MaxEndedRows = 100;

    private const byte Version = 1;
    private const long TidyIntervalMs = TimeSpan.MillisecondsPerMinute;

    public static UserRecord Empty { get; } = new([]);

    /// <summary>Until then, the user may have live sessions without a row.</summary>
    public long OverflowUntilMs { get; init; }

    public long TidiedAtMs { get; init; }

    public int RowsWhenTidied { get; init; }

    /// <summary>0 for never.</summary>
    public long ExpiresAtMs
    {
        get
        {
            var keptUntilMs = Rows.Aggregate(OverflowUntilMs + Coverage.HistoryMs, (last, row) =>
                Math.Max(last, row.KeptUntilMs)
            );
            return keptUntilMs < OwnerStamp.Forever ? keptUntilMs : 0;
        }
    }

    public static SessionKey KeyOf(UInt128 owner) =>
        RecordFamilies.UserSessions.KeyOf(FormattableString.Invariant($"{(ulong)(owner >> 64):x16}{(ulong)owner:x16}"));

    /// <summary>Returns null for the record of a later version.</summary>
    public static UserRecord? Decode(byte[] bytes)
    {
        using BinaryReader stored = new(new MemoryStream(bytes));
        if (stored.ReadByte() != Version)
        {
            return null;
        }

        var (overflowMs, tidiedMs, tidiedRows) = (stored.ReadInt64(), stored.ReadInt64(), stored.ReadInt32());
        return new([.. Enumerable.Range(0, stored.ReadInt32()).Select(_ => IndexedSession.Read(stored))])
        {
            OverflowUntilMs = overflowMs,
            TidiedAtMs = tidiedMs,
            RowsWhenTidied = tidiedRows,
        };
    }

    public byte[] Encode()
    {
        using MemoryStream bytes = new();
        using BinaryWriter stored = new(bytes);
        stored.Write(Version);
        stored.Write(OverflowUntilMs);
        stored.Write(TidiedAtMs);
        stored.Write(RowsWhenTidied);
        stored.Write(Rows.Count);
        Rows.ForEach(row => row.Write(stored));
        return bytes.ToArray();
    }

    public IndexedSession? LastRowOf(byte[] digest) => Rows.FindLast(row => row.IsOf(digest));

    /// <summary>Changes the last row of a session, if it has one.</summary>
    public UserRecord Change(byte[] digest, Func<IndexedSession, IndexedSession> change) =>
        Rows.FindLastIndex(row => row.IsOf(digest)) is >= 0 and var index
        && change(Rows[index]) is var changed
        && changed != Rows[index]
            ? this with
            {
                Rows = RowsWith(index, changed),
            }
            : this;

    /// <summary>Gives a session a row, or a longer coverage in the row that it has.</summary>
    /// <param name="continues">True if the session has had this user before. Otherwise a row of its id belongs to an earlier login.</param>
    public UserRecord Enter(IndexedSession session, bool continues)
    {
        var earlier = LastRowOf(session.Digest);
        if (earlier is not null && continues)
        {
            return Change(session.Digest, row => Extend(row, session));
        }

        var record = Change(session.Digest, row =>
            row with
            {
                End = row.End ?? new(EndCause.Unknown, session.EnteredMs, IsExact: false),
            }
        );
        var rows = record.Rows.FindAll(row => row.KeptUntilMs > session.EnteredMs);
        rows = rows.Count >= MaxRows && earlier is not null ? rows.FindAll(row => !row.IsOf(session.Digest)) : rows;
        if (rows.Count < MaxRows)
        {
            // An older stamp of this id can still be written back, and relies on the earlier row.
            return record with
            {
                Rows = [.. rows, earlier is null ? session : session with { CoveredUntilMs = Longer(earlier, session) }],
            };
        }

        // The margin lets the next logins of such a user write nothing.
        return OverflowUntilMs >= session.CoveredUntilMs
            ? this
            : this with
            {
                OverflowUntilMs = Math.Min(session.CoveredUntilMs + TimeSpan.MillisecondsPerHour, OwnerStamp.Forever),
            };
    }

    /// <summary>Notes an end that a client has caused. A row that was written since belongs to the next login under the same id.</summary>
    public UserRecord NoteEnd(byte[] digest, SessionEnd end, bool isLiveAgain)
    {
        var live = isLiveAgain ? LastRowOf(digest) : null;
        var index = Rows.FindLastIndex(row => row.IsOf(digest) && !ReferenceEquals(row, live) && row.EnteredMs <= end.AtMs);
        return index >= 0 && Rows[index].End is not { IsExact: true }
            ? this with
            {
                Rows = RowsWith(index, Rows[index] with { End = end }),
            }
            : this;
    }

    /// <summary>Whether a look at the sessions would find an expiry while the store still knows its time, or would free rows.</summary>
    public bool WantsTidying(long nowMs) =>
        Rows.Count >= (2 * RowsWhenTidied) + MaxEndedRows
        || (
            nowMs - TidiedAtMs > TidyIntervalMs
            && (
                Rows.Count > MaxEndedRows
                || Rows.Exists(row => row is { End: null, ExpiresAtMs: > 0 } && row.ExpiresAtMs <= nowMs)
            )
        );

    /// <summary>Notes what the sessions show, and drops the oldest of the ended ones.</summary>
    /// <param name="sessions">One for each row.</param>
    public UserRecord Tidy(IReadOnlyList<UserSession> sessions, long nowMs)
    {
        // An instance trusts what it has seen of a session for a while, so a save can bring back one that has left no tombstone.
        var droppable = sessions
            .Where(session => session.Row.End is { } end && (end.IsDelete || end.AtMs + SeenSessions.LongestTrustMs < nowMs))
            .OrderByDescending(session => session.Row.End!.Value.AtMs)
            .Skip(MaxEndedRows);
        List<IndexedSession> rows = [.. sessions.Except(droppable).Select(session => session.Row)];
        return this with { Rows = rows, TidiedAtMs = nowMs, RowsWhenTidied = rows.Count };
    }

    private List<IndexedSession> RowsWith(int index, IndexedSession row) => new(Rows) { [index] = row };

    private static IndexedSession Extend(IndexedSession row, IndexedSession session) =>
        row.End is null && Longer(row, session) == row.CoveredUntilMs
            ? row
            : row with
            {
                End = null,
                ExpiresAtMs = session.ExpiresAtMs,
                CoveredUntilMs = Longer(row, session),
                TtlSeconds = session.TtlSeconds,
            };

    private static long Longer(IndexedSession row, IndexedSession session) =>
        row.CoveredUntilMs == OwnerStamp.Forever ? session.CoveredUntilMs : Math.Max(row.CoveredUntilMs, session.CoveredUntilMs);
}
