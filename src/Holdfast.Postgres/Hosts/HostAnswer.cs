namespace Holdfast.Postgres.Hosts;

/// <summary>What a host says about itself.</summary>
/// <param name="Timeline">Null for a standby. Each promotion raises it.</param>
/// <param name="StartedAt">The start of the server. Two addresses with the same one lead to one server.</param>
internal sealed record HostAnswer(long? Timeline, DateTimeOffset StartedAt, Replication Replication);
