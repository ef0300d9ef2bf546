using Npgsql;

namespace Holdfast.Postgres.Connecting;

/// <summary>Short ways to write statements. Prepare one only on a direct link, because PgBouncer may give each one another server.</summary>
internal static class Commands
{
    public static NpgsqlParameter Value<T>(T value) => new NpgsqlParameter<T> { TypedValue = value };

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
        connection.Batch([new("BEGIN ISOLATION LEVEL READ COMMITTED"), .. statements, new("COMMIT")]);

    /// <summary>The statements in one round trip. They share an implicit transaction, and so a server behind PgBouncer.</summary>
    public static NpgsqlBatch Batch(this NpgsqlConnection connection, params IEnumerable<NpgsqlBatchCommand> statements)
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
