using System.Text.Json;

namespace Holdfast.Proxy.Instances;

/// <summary>What the proxy thinks of an instance. Commands go to those with the lowest value.</summary>
public enum InstanceState
{
    Serving,

    /// <summary>It is about to stop, or an operator has taken it out of use.</summary>
    Leaving,

    /// <summary>It answers probes, but has lately failed what another could serve, or is far slower.</summary>
    Ejected,

    /// <summary>It answers, and cannot read its storage.</summary>
    NoStorage,

    /// <summary>A probe is overdue. This is the last state in which it can get commands.</summary>
    Silent,

    /// <summary>It has stopped in order, or its address has left its name. It still answers the commands that it has.</summary>
    Stopped,
    Down,

    /// <summary>The proxy has not checked its storage yet.</summary>
    Unconfirmed,

    /// <summary>It has another storage, lacks the password of the others, is too old, or is no instance of Holdfast.</summary>
    Refused,
}

public static class InstanceStates
{
    public static bool CanServe(this InstanceState state) => state <= InstanceState.Ejected;

    public static bool TakesCommands(this InstanceState state) => state <= InstanceState.Silent;

    /// <summary>For the status and the metrics, such as <c>no_storage</c>.</summary>
    public static string ToName(this InstanceState state) => JsonNamingPolicy.SnakeCaseLower.ConvertName(state.ToString());
}
