using System.Globalization;
using Npgsql;

namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>Short ways to write statements. Prepare one only on a direct link, because PgBouncer may give each one another server.</summary>
internal static class Commands
{
    /// <summary>A select list that makes the rest of a transaction use indexes. The planner does not know what dead rows cost.</summary>
    public const string UseIndexesSql = """
        set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),
        set_config('enable_indexscan', 'on', true), set_config('jit', 'off', true)
        """;

    /// <summary>The <c>synchronous_commit</c> of a client's write: the server's setting, raised so far that the commit waits for the disks.</summary>
    public const string CommitLevelSql =
        "CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END";

    /// <summary>A column that gives its transaction that level. A setting of the connection would not hold behind PgBouncer.</summary>
    public const string DurableCommitSql = $"set_config('synchronous_commit', {CommitLevelSql}, true)";

    public static NpgsqlParameter Value<T>(T value) => new NpgsqlParameter<T> { TypedValue = value };

    /// <summary>A timeout for <c>set_config</c>.</summary>
    public static NpgsqlParameter Milliseconds(TimeSpan time) =>
        Value(((long)time.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));

    /// <param name="values">For <c>$1</c>, <c>$2</c> and so on.</param>
    public static NpgsqlCommand Command(this NpgsqlConnection connection, string sql, params NpgsqlParameter[] values)
    {
        NpgsqlCommand command = new(sql, connection);
        command.Parameters.AddRange(values);
        return command;
    }

    /// <summary>
    /// The statements as one transaction in one round trip, so that no lock waits for this process. A stricter isolation level
    /// of the database would take its snapshot before the locks.
    /// </summary>
    public static NpgsqlBatch Transaction(this NpgsqlConnection connection, params IEnumerable<NpgsqlBatchCommand> statements) =>
        Join(connection, [new("BEGIN ISOLATION LEVEL READ COMMITTED"), .. statements, new("COMMIT")]);

    /// <summary>The statements in one round trip. They share an implicit transaction, and so a server behind PgBouncer.</summary>
    /// <remarks>
    /// The default level may be serializable, which a standby refuses. Outside of BEGIN, SET TRANSACTION would log a warning each time.
    /// </remarks>
    public static NpgsqlBatch Batch(this NpgsqlConnection connection, params IEnumerable<NpgsqlBatchCommand> statements) =>
        Join(connection, [new("SET transaction_isolation = 'read committed'"), .. statements]);

    /// <summary>One statement at the default isolation level.</summary>
    public static NpgsqlBatch Alone(this NpgsqlConnection connection, NpgsqlBatchCommand statement) =>
        Join(connection, [statement]);

    private static NpgsqlBatch Join(NpgsqlConnection connection, IEnumerable<NpgsqlBatchCommand> statements)
    {
        NpgsqlBatch batch = new(connection);
        foreach (NpgsqlBatchCommand statement in statements)
        {
            batch.BatchCommands.Add(statement);
        }

        return batch;
    }

    /// <inheritdoc cref="Command"/>
    public static NpgsqlBatchCommand Statement(string sql, params NpgsqlParameter[] values)
    {
        NpgsqlBatchCommand statement = new(sql);
        statement.Parameters.AddRange(values);
        return statement;
    }
}
