namespace Holdfast.Engines.Postgres.Requests;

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
