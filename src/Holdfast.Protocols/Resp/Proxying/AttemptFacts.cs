namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>What has happened to a client's commands on earlier links. An <see cref="AgeHeader"/> tells the instance.</summary>
[Flags]
public enum AttemptFacts
{
    None = 0,

    /// <summary>Another link has had these commands. They count as held up, however young they are.</summary>
    Repeats = 1,

    /// <summary>Another link has run earlier commands of the client while these waited. Those may have seen a later logout.</summary>
    FollowsOtherLink = 2,

    /// <summary>The logouts that this link has run so far were those of other clients.</summary>
    HasNoEarlierLogout = 4,
}
