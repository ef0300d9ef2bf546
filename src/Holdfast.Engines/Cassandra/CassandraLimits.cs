using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>The limits of Kask's table and of Cassandra, with their messages for clients and operators.</summary>
internal static class CassandraLimits
{
    private const string AddPattern =
        "Add a pattern for the key to cassandra.atomic_keys; 'holdfast status' says when one is not in force yet.";

    private static readonly Limitation s_notAtomic = new(
        $"Kask's table on Cassandra cannot serve {Limitation.Asked}",
        AddPattern
    );
    private static readonly Limitation s_name = new(
        s_notAtomic.CauseFor("a key that is empty, has a NUL or is not UTF-8"),
        AddPattern
    );

    private static readonly Limitation s_database = new(
        "Kask's table on Cassandra has only database 0",
        "Run 'holdfast schema apply': it creates the table for the others, and for cassandra.atomic_keys."
    );

    private static readonly Limitation s_wholeDatabase = new(
        $"Cassandra cannot serve {Limitation.Asked} in database 0, or during a move",
        "Give that part of the application another database."
    );

    private static readonly Limitation s_multiKeyCommits = new(
        "on Cassandra, a command, transaction or script changes only one key",
        "Set the application up as for Redis Cluster, or use PostgreSQL."
    );

    private static readonly Limitation s_allDatabases = new(
        $"Cassandra cannot serve {Limitation.Asked}",
        "Turn that off in the application, or use another engine."
    );

    private static readonly Limitation s_sessionCount = new(
        "Not counted on Cassandra",
        "Cassandra would have to read the whole table, and its own estimate includes expired and deleted sessions. "
            + "'nodetool tablestats' shows the space of the table."
    );

    private static readonly Limitation s_messages = new(
        $"Cassandra cannot serve {Limitation.Asked}, because it has no cheap way to pass messages between instances in one order",
        "Use PostgreSQL, or use Redis for the part of the application that needs messages."
    );

    private static readonly Limitation s_userIndex = new(
        "Kask's table on Cassandra cannot keep the index of users",
        "Run 'holdfast schema apply': it creates the table for that index."
    );

    /// <summary>Kask's table has a text column for the keys of database 0, and Holdfast's own.</summary>
    public static bool FitsKasksTable(SessionKey key) =>
        Databases.IsPlainName(key.Utf8.Span) || Databases.DatabaseOf(key.Utf8.Span) is null;

    /// <inheritdoc cref="Capabilities.WhyUnsupported"/>
    /// <param name="isInKasksTable">Whether a key lies there, and not in the atomic table.</param>
    public static Limitation? WhyUnsupported(SessionKey key, Need need, Func<SessionKey, bool> isInKasksTable) =>
        need switch
        {
            Need.Key when FitsKasksTable(key) || !isInKasksTable(key) => null,
            Need.Key => Databases.DatabaseOf(key.Utf8.Span) == 0 ? s_name : s_database,
            Need.Collections or Need.Conditions or Need.LongTtl => isInKasksTable(key) ? s_notAtomic : null,
            Need.WholeDatabase => Databases.DatabaseOf(key.Utf8.Span) == 0 ? s_wholeDatabase : null,
            Need.MultiKeyCommits or Need.Snapshots or Need.LargeCollections => s_multiKeyCommits,
            Need.Receipts or Need.Fences => null,
            Need.AllDatabases => s_allDatabases,
            Need.SessionCount => s_sessionCount,
            Need.Messages => s_messages,
            Need.UserIndex => isInKasksTable(RecordFamilies.UserIndexHead.Key) ? s_userIndex : null,
        };
}
