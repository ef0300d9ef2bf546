namespace Holdfast.Acceptance.Containers;

/// <summary>What a pod adds to the image.</summary>
internal sealed record ContainerSpec
{
    /// <summary>Null for the CMD of the image.</summary>
    public IReadOnlyList<string>? Arguments { get; init; }

    public Dictionary<string, string> Environment { get; init; } = [];

    /// <summary><c>UID:GID</c>; null for the user of the image.</summary>
    public string? User { get; init; }

    /// <summary>A further group of the user.</summary>
    public string? Group { get; init; }

    public IReadOnlyList<Mount> Mounts { get; init; } = [];

    public string HostName { get; init; } = "container";

    /// <summary>The containers of a test share one network, so several need an address each instead of all addresses.</summary>
    public ContainerSpec Beside(string address)
    {
        Dictionary<string, string> environment = new(Environment) { ["HOLDFAST__LISTEN_ADDRESS"] = address };
        if (environment.GetValueOrDefault("HOLDFAST__ADMIN__LISTEN_ADDRESS") is "0.0.0.0" or "::")
        {
            environment["HOLDFAST__ADMIN__LISTEN_ADDRESS"] = address;
        }

        return this with
        {
            Environment = environment,
        };
    }
}
