namespace Holdfast.Admin;

/// <summary>What a <see cref="Finding"/> means for users, the worst first.</summary>
internal enum Impact
{
    /// <summary>Sessions cannot be read.</summary>
    Outage,

    /// <summary>Many users have just lost their sessions.</summary>
    UsersLost,

    /// <summary>Some requests or connections fail or wait.</summary>
    ClientsFail,

    /// <summary>Users are served, but maintenance must not begin.</summary>
    AtRisk,

    /// <summary>The finding does not change the state.</summary>
    Warning,
}
