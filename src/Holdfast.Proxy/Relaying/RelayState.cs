namespace Holdfast.Proxy.Relaying;

/// <summary>What a <see cref="Relay"/> is doing.</summary>
internal enum RelayState
{
    /// <summary>All commands have their replies. A subscriber gets its messages.</summary>
    Idle,

    /// <summary>No command is under way. The first pending one needs a link, or a reply from the proxy.</summary>
    Routing,

    /// <summary>The link has commands that it has not answered.</summary>
    Awaiting,

    /// <summary>The burst has timed out, or its client has left during an outage. The rest of it gets errors.</summary>
    GivingUp,

    /// <summary>The connection ends after the replies so far. No state follows.</summary>
    Closing,
}

internal static class RelayStates
{
    public static bool MayBecome(this RelayState state, RelayState next) =>
        (state, next)
            is
                (RelayState.Idle or RelayState.Awaiting, RelayState.Routing)
                or
                (RelayState.Routing, RelayState.Awaiting)
                or
                (RelayState.Routing or RelayState.GivingUp, RelayState.GivingUp or RelayState.Idle)
                or
                (_, RelayState.Closing);
}
