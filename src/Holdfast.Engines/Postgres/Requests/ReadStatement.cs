using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Engines.Postgres.Vacuum;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Reads a batch in one statement, on the primary or on a standby.</summary>
/// <param name="nowMs">The time by which entries end.</param>
internal sealed class ReadStatement(VacuumWatch vacuum, Func<long> nowMs)
{
    /// <summary>Does the work of <see cref="Primary.Guard"/> itself, because a second statement costs the server a fifth more.</summary>
    /// <remarks>With the time 0, the function returns expired rows too. It has locked the table by the time of its first row.</remarks>
    private const string ReadSql = $"""
        SELECT *, pg_postmaster_start_time(), CASE place WHEN 0 THEN {Markers.EntriesFileSql} END
        FROM holdfast_read($1, CASE WHEN set_config('lock_timeout', $2, true) IS NOT NULL THEN 0 END)
        """;

    /// <summary>Each row is handed on as it arrives, so a batch of large values is never in memory as a whole.</summary>
    public async Task RunAsync(NpgsqlConnection connection, ReadTarget target, List<Read> batch)
    {
        long now = nowMs();
        List<(Read Read, int Index)> places = new(batch.Count);
        foreach (Read read in batch)
        {
            read.Restart();
            for (int index = 0; index < read.Keys; index++)
            {
                places.Add((read, index));
            }
        }

        byte[][] keys = [.. places.Select(place => place.Read.RowKeys[place.Index])];
        NpgsqlBatchCommand statement = Statement(ReadSql, Value(keys), Milliseconds(target.LockTimeout));

        // The predicate locks of a serializable read stay in shared memory until all older serializable transactions have ended.
        await using NpgsqlBatch command =
            vacuum.ListHints() is [_, ..] hints ? connection.Transaction([.. hints, statement])
            : target.MayBeSerializable ? connection.Batch(statement)
            : connection.Alone(statement);
        if (target.IsDirect)
        {
            await command.PrepareAsync().ConfigureAwait(false); // only the first call on a connection reaches the server
        }

        await using NpgsqlDataReader rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
        await rows.ReadAsync().ConfigureAwait(false); // the first row is that of no key
        Primary.Confirm(rows.GetDateTime(4), target.StartedAt);
        Primary.ConfirmTable(rows.GetFieldValue<long?>(5), target.EntriesFile);
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            target.Replaced.ThrowIfCancellationRequested();
            (Read read, int index) = places[rows.GetInt32(0) - 1];
            read.Accept(index, rows.GetFieldValue<byte[]>(3), rows.GetInt64(1), rows.GetInt64(2), now);
        }
    }
}

/// <summary>The server that a <see cref="ReadStatement"/> must reach.</summary>
/// <param name="StartedAt">The server's identity.</param>
/// <param name="EntriesFile">As <see cref="Hosts.Succession.EntriesFile"/>.</param>
/// <param name="IsDirect">As <see cref="Connecting.PostgresLink.IsDirect"/>.</param>
/// <param name="MayBeSerializable">Whether that may be the default isolation level.</param>
/// <param name="Replaced">No row counts after this is cancelled.</param>
internal readonly record struct ReadTarget(
    DateTimeOffset StartedAt,
    long? EntriesFile,
    TimeSpan LockTimeout,
    bool IsDirect = false,
    bool MayBeSerializable = true,
    CancellationToken Replaced = default
);
