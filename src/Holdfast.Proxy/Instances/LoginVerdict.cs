namespace Holdfast.Proxy.Instances;

/// <summary>Whether an instance protects the sessions as well as the others do.</summary>
public enum LoginVerdict
{
    Pending,
    NeedsLogin,

    /// <summary>It needs no login, and may serve.</summary>
    Open,

    /// <summary>It needs no login, although another instance does.</summary>
    TooOpen,

    /// <summary>It needs no login from the proxy, and the proxy would pass that right on to other machines.</summary>
    Exposed,
}
