using Holdfast.Lab.Cluster.Clients;
using Holdfast.Lab.Cluster.Coordination;

namespace Holdfast.Lab.Faults;

/// <summary>
/// The errors of the fault `failing`, by name, in Cassandra's words and with the fields that the failed request would have had.
/// </summary>
internal static class InventedFailures
{
    private static readonly (string Name, Func<FailureFacts, RequestError> Make)[] All =
    [
        ("server-error", _ => new NodeBroken()),
        ("unavailable", f => new Unavailable(f.Level, f.BlockFor, f.Received)),
        ("truncate-error", _ => new TruncateFailed("Truncate timed out - received only 0 responses.")),
        ("write-timeout", f => new WriteTimedOut(f.Level, f.Received, f.BlockFor)),
        ("read-timeout", f => new ReadTimedOut(f.Level, f.Received, f.BlockFor, DataPresent: false)),
        ("read-failure", f => new ReadFailed(
            f.Level, f.Received, f.BlockFor, [new(f.Node, FailureReason.ReadTooManyTombstones)], DataPresent: false)),
        ("write-failure", f => new WriteFailed(f.Level, f.Received, f.BlockFor, [new(f.Node, FailureReason.Unknown)])),
    ];

    public static IReadOnlyList<string> Names { get; } = [.. All.Select(a => a.Name)];

    public static Func<FailureFacts, RequestError> Named(string name) => All.First(a => a.Name == name).Make;
}
