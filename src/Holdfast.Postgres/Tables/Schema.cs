using System.Text.RegularExpressions;
using Holdfast.Postgres.Connecting;
using Npgsql;

namespace Holdfast.Postgres.Tables;

/// <summary>The tables and functions of schema.sql. They lie in the first schema of the user's search path.</summary>
internal static partial class Schema
{
    /// <summary>The one in schema.sql. Any change of that file needs a new format, and a migration from this one.</summary>
    public const int Format = 1;

    /// <summary>Instances that start together take turns.</summary>
    private const string LockSql = "SET LOCAL lock_timeout = '5s'; SELECT pg_advisory_xact_lock(hashtext('holdfast_format'))";

    /// <summary>Without their semicolons.</summary>
    public static IReadOnlyList<string> Statements { get; } = StatementEnd().Split(ReadScript().TrimEnd('\n', ';'));

    /// <summary>What a user needs who does not own the tables.</summary>
    public static IReadOnlyList<string> Grants(string user)
    {
        string quoted = $"\"{user.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
        return
        [
            $"GRANT SELECT ON holdfast_format TO {quoted}",
            $"GRANT SELECT, INSERT, UPDATE, DELETE ON holdfast_entries, holdfast_receipts TO {quoted}",
            $"GRANT EXECUTE ON FUNCTION holdfast_read, holdfast_commit TO {quoted}",
            $"-- Lets the status and ok-to-stop see the standbys.\nGRANT pg_read_all_stats TO {quoted}",
        ];
    }

    /// <summary>Creates the tables if there are none. Returns their format, and whether they are new.</summary>
    public static async Task<(int? Format, bool IsNew)> EnsureAsync(NpgsqlConnection connection)
    {
        await using NpgsqlTransaction transaction = await connection
            .BeginTransactionAsync(System.Data.IsolationLevel.ReadCommitted)
            .ConfigureAwait(false);
        bool isNew = !await ExistsAsync(connection).ConfigureAwait(false);
        if (isNew)
        {
            await AskAsync(connection, LockSql).ConfigureAwait(false);
            isNew = !await ExistsAsync(connection).ConfigureAwait(false);
        }

        foreach (string statement in isNew ? Statements : [])
        {
            await AskAsync(connection, statement).ConfigureAwait(false);
        }

        int? format = await AskAsync(connection, "SELECT max(version) FROM holdfast_format").ConfigureAwait(false) as int?;
        await transaction.CommitAsync().ConfigureAwait(false);
        return (format, isNew);
    }

    /// <summary>Reads the catalogue as a table. Its cache would not show what another instance has just created.</summary>
    private static async Task<bool> ExistsAsync(NpgsqlConnection connection) =>
        await AskAsync(
                connection,
                """
                SELECT EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
                  WHERE c.relname = 'holdfast_format' AND n.nspname = ANY (current_schemas(false)))
                """
            )
            .ConfigureAwait(false)
            is true;

    private static async Task<object?> AskAsync(NpgsqlConnection connection, string sql)
    {
        await using NpgsqlCommand command = connection.Command(sql);
        return await command.ExecuteScalarAsync().ConfigureAwait(false);
    }

    private static string ReadScript()
    {
        using StreamReader script = new(typeof(Schema).Assembly.GetManifestResourceStream(typeof(Schema), "schema.sql")!);
        return script.ReadToEnd().ReplaceLineEndings("\n");
    }

    /// <summary>Inside a function, the line after a blank one is indented.</summary>
    [GeneratedRegex(@";\n\n(?=\S)")]
    private static partial Regex StatementEnd();
}
