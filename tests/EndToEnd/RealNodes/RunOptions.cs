namespace Holdfast.Acceptance.RealNodes;

/// <summary>The options of <c>tests/real-cassandra</c>, which checks them and hands them over as variables.</summary>
/// <param name="Home">The unpacked Cassandra. It is only read.</param>
/// <param name="Work">The folder for data, logs and the table.</param>
internal sealed record RunOptions(string Home, string Work)
{
    public bool HasTwoDataCenters { get; init; }

    /// <summary>Clients need a password and TLS.</summary>
    public bool IsSecure { get; init; }

    /// <summary>The certificates have no addresses, and a role needs grants.</summary>
    public bool IsAsWikimedia { get; init; }

    public bool HasPlainKeys { get; init; }

    public bool HasAtomicKeys { get; init; }

    /// <summary>A build of Kask, which takes the place of the Go service; null for none.</summary>
    public string? Kask { get; init; }

    /// <summary>The names of scenes, and <c>contract</c>.</summary>
    public IReadOnlyList<string> Steps { get; init; } = [];

    /// <summary>Null if the script did not start this run.</summary>
    public static RunOptions? FromEnvironment()
    {
        if (Read("HOME") is not { Length: > 0 } home)
        {
            return null;
        }

        return new(home, Read("WORK"))
        {
            HasTwoDataCenters = Read("NODES") == "6",
            IsSecure = Read("SECURE") == "yes",
            HasPlainKeys = Read("KEYS") != "atomic",
            HasAtomicKeys = Read("KEYS") != "plain",
            Kask = Read("KASK") is { Length: > 0 } program ? program : null,
            Steps = Read("SCENES").Split(','),
        };
    }

    private static string Read(string name) => Environment.GetEnvironmentVariable($"HOLDFAST_REAL_NODES_{name}") ?? "";
}
