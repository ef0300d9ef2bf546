using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Tables;
using Npgsql;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>The server that gets requests. Behind a pooler, one connection can lead to several, so each statement checks it.</summary>
/// <param name="Replaced">Is cancelled when another server takes over. No answer of this one counts after that.</param>
internal readonly record struct Primary(HostAddress Address, HostAnswer Answer, LinkPool Pool, CancellationToken Replaced)
{
    public const string OtherServer = "the connection leads to another server than the one that gets the requests";

    /// <summary>How long the server may work on a guarded statement.</summary>
    public TimeSpan StatementTimeout { get; init; }

    /// <inheritdoc cref="Succession.EntriesFile"/>
    public long? EntriesFile { get; init; }

    /// <inheritdoc cref="PostgresLink.IsDirect"/>
    public bool IsDirect { get; init; }

    /// <summary>
    /// Must precede a statement that can wait for a lock. A backend that waits does not notice that its client has left, so the
    /// server must end the wait.
    /// </summary>
    public NpgsqlBatchCommand Guard() =>
        Commands.Statement(
            $"SELECT pg_postmaster_start_time(), {Markers.EntriesFileSql}, set_config('statement_timeout', $1, true)",
            Commands.Milliseconds(StatementTimeout)
        );

    /// <summary>Reads the result of <see cref="Guard"/>, and moves on to the next one.</summary>
    /// <exception cref="IOException">Another server has answered.</exception>
    public async Task ConfirmAsync(NpgsqlDataReader results)
    {
        await results.ReadAsync().ConfigureAwait(false);
        Confirm(results.GetDateTime(0), Answer.StartedAt);
        ConfirmTable(results.GetFieldValue<long?>(1), EntriesFile);
        await results.NextResultAsync().ConfigureAwait(false);
    }

    /// <exception cref="IOException">Another server has answered.</exception>
    public static void Confirm(DateTime startedAt, DateTimeOffset expected)
    {
        if (startedAt != expected)
        {
            throw new IOException(OtherServer);
        }
    }

    /// <summary>A restore can replace the table between two questions to the host, so each statement checks which one it has used.</summary>
    /// <exception cref="IOException">The table has a file that this instance has not examined yet.</exception>
    public static void ConfirmTable(long? file, long? examined)
    {
        if (file is not null && examined is not null && file != examined)
        {
            throw new IOException("the table of sessions was just replaced, and is being checked for a restore");
        }
    }
}
