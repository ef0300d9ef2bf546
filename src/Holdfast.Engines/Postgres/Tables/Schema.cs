using System.Text.RegularExpressions;
using Holdfast.Engines.Postgres.Connecting;
using Npgsql;

namespace Holdfast.Engines.Postgres.Tables;

/// <summary>The tables and functions of schema.sql. They lie in the first schema of the user's search path.</summary>
internal static partial class Schema
{
    /// <summary>The one in schema.sql. A change that an older release cannot work with needs a new format, and a migration.</summary>
    public const int Format = 1;

    /// <summary>The revision of the functions in schema.sql.</summary>
    public const int Revision = 7;

    /// <summary>Older functions delete nothing when they flush a database above 15.</summary>
    public const int RevisionWithHighDatabases = 4;

    /// <summary>Older functions fail on a server without timelines.</summary>
    public const int RevisionWithoutTimelines = 2;

    /// <summary>Instances that start together take turns.</summary>
    private const string LockSql = "SELECT pg_advisory_xact_lock(hashtext('holdfast_format'))";

    private const string RevisionSql =
        "SELECT coalesce(substring(obj_description(to_regproc('holdfast_commit'), 'pg_proc') FROM '^revision ([0-9]{1,9})$')::integer, 1)";

    private const string MayReviseSql = """
        SELECT current_setting('transaction_read_only') = 'off' AND count(*) = 2 FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
        WHERE p.oid IN (to_regproc('holdfast_read'), to_regproc('holdfast_commit')) AND pg_has_role(p.proowner, 'USAGE')
          AND n.nspname = current_schema() AND has_schema_privilege(n.oid, 'CREATE')
        """;

    private const string OtherRolesSql = """
        SELECT string_agg(DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, ', ')
        FROM pg_class, aclexplode(relacl) WHERE oid = to_regclass('holdfast_entries') AND privilege_type <> 'SELECT'
          AND grantee <> relowner AND (grantee = 0 OR NOT pg_has_role(grantee, 'USAGE'))
        """;

    /// <summary>Without their semicolons. They can be run again, and then replace only the functions.</summary>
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

    /// <summary>Creates the tables if there are none. Replaces older functions if the user owns them.</summary>
    public static async Task<SchemaState> EnsureAsync(NpgsqlConnection connection)
    {
        await using NpgsqlTransaction transaction = await connection
            .BeginTransactionAsync(System.Data.IsolationLevel.ReadCommitted)
            .ConfigureAwait(false);
        await AskAsync(connection, "SET LOCAL lock_timeout = '5s'").ConfigureAwait(false);
        bool isNew = !await ExistsAsync(connection).ConfigureAwait(false);
        if (isNew)
        {
            await AskAsync(connection, LockSql).ConfigureAwait(false);
            isNew = !await ExistsAsync(connection).ConfigureAwait(false);
        }

        await RunAsync(connection, isNew ? Statements : []).ConfigureAwait(false);
        int? format = await AskAsync(connection, "SELECT max(version) FROM holdfast_format").ConfigureAwait(false) as int?;
        int revision = (int)(await AskAsync(connection, RevisionSql).ConfigureAwait(false))!;
        if (format == Format && revision < Revision && await AskAsync(connection, MayReviseSql).ConfigureAwait(false) is true)
        {
            await AskAsync(connection, LockSql).ConfigureAwait(false);
            await RunAsync(connection, Statements.Where(statement => OfFunction().IsMatch(statement))).ConfigureAwait(false);
            revision = Revision;
        }

        string? otherRoles = await AskAsync(connection, OtherRolesSql).ConfigureAwait(false) as string;
        await transaction.CommitAsync().ConfigureAwait(false);
        return new SchemaState(format, revision, isNew, otherRoles);
    }

    private static async Task RunAsync(NpgsqlConnection connection, IEnumerable<string> statements)
    {
        foreach (string statement in statements)
        {
            await AskAsync(connection, statement).ConfigureAwait(false);
        }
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

    [GeneratedRegex("^(CREATE OR REPLACE|COMMENT ON) FUNCTION", RegexOptions.Multiline)]
    private static partial Regex OfFunction();

    /// <summary>Inside a function, the line after a blank one is indented.</summary>
    [GeneratedRegex(@";\n\n(?=\S)")]
    private static partial Regex StatementEnd();
}
