namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>What a primary has done since its start. A failover and a restore both begin a new timeline, and differ in this.</summary>
internal enum PrimaryOrigin
{
    /// <summary>The server was not asked, or has refused the question.</summary>
    Unknown,

    /// <summary>The server was a streaming standby, and has been promoted.</summary>
    Streamed,

    /// <summary>The server has replayed only files. A restore does that, but so does a primary that Patroni starts after a crash.</summary>
    FromFiles,

    /// <summary>The server has replayed only files, and its settings name a point in time at which to stop.</summary>
    ToTarget,
}
