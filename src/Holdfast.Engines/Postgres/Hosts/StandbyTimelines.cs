namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>The two things that PostgreSQL tells about the timeline of a standby.</summary>
/// <remarks>The control file is of no use, because it follows a new timeline only minutes later.</remarks>
internal static class StandbyTimelines
{
    /// <summary>
    /// A table with one row, whose columns are null without a stream. A receiver calls itself "streaming" before its upstream has
    /// accepted its timeline, so the stream counts only after a message has come. Until then, both times are the receiver's start.
    /// </summary>
    public const string StreamSql = """
        (SELECT max(received_tli)::bigint AS timeline, (max(latest_end_lsn) - '0/0')::bigint AS upstream_end, max(conninfo) AS conninfo
          FROM pg_stat_wal_receiver WHERE status = 'streaming' AND latest_end_lsn IS NOT NULL
            AND last_msg_send_time <> last_msg_receipt_time) stream
        """;

    /// <summary>
    /// An upper bound. To confirm a commit of a timeline, a standby needs both a segment and the history file of that timeline.
    /// Either alone proves nothing: pg_rewind leaves a segment of the abandoned timeline, and a standby also fetches the history of
    /// a timeline that it cannot follow. The first timeline has no history file.
    /// </summary>
    public const string NewestSql = """
        SELECT ('x' || least(max(timeline) FILTER (WHERE length(name) = 24),
            coalesce(max(timeline) FILTER (WHERE name LIKE '%.history'), '00000001')))::bit(32)::bigint
        FROM (SELECT name, left(name, 8) COLLATE "C" AS timeline FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{8}') files
        """;
}
