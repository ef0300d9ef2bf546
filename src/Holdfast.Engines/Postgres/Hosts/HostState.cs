namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>What a host is to this instance. Only the primary gets requests.</summary>
internal enum HostState
{
    /// <summary>Its first answer is still to come.</summary>
    Connecting,

    Primary,

    Standby,

    /// <summary>It is starting, recovering or stopping, and refuses connections for now.</summary>
    Starting,

    /// <summary>It does not answer: it is frozen, or the network drops its packets.</summary>
    Silent,

    /// <summary>It refuses the connection or the login.</summary>
    Down,

    /// <summary>It claims to be the primary, but a standby has been promoted since.</summary>
    Replaced,

    /// <summary>It claims to be the primary, and so does another server, and no promotion decides between them.</summary>
    Rival,

    /// <summary>It is the only primary, but may lack logouts, as a restored backup does. An operator must choose what to serve.</summary>
    Behind,

    /// <summary>With standby reads: it is a primary that no standby follows, as in a drill, or for a moment in a failover.</summary>
    Unfollowed,
}
