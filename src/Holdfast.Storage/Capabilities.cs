namespace Holdfast.Storage;

/// <summary>What a store can do: the needs that it meets, and its optional operations.</summary>
/// <remarks>By default, a store meets every <see cref="Need"/>, and has no optional operation.</remarks>
public sealed record Capabilities
{
    public static Capabilities Default { get; } = new();

    /// <summary>
    /// Returns null if the store meets a need for a key. The key is the default for a need that is not about one key. Every request
    /// asks, so this must be cheap.
    /// </summary>
    public Func<SessionKey, Need, Limitation?> WhyUnsupported { get; init; } = static (_, _) => null;

    // The optional operations. Each is null if the store lacks it.
    public IKeyListing? Listing { get; init; }

    public IKeyNames? KeyNames { get; init; }

    public IHighDatabases? HighDatabases { get; init; }

    public ISlowListing? SlowListing { get; init; }

    public ITableScan? TableScan { get; init; }

    public ITruncation? Truncation { get; init; }

    public IExpiredEntries? ExpiredEntries { get; init; }

    public ISealedExport? SealedExport { get; init; }

    public ISealedImport? SealedImport { get; init; }

    public IBackdatedWrites? BackdatedWrites { get; init; }

    public IWriteTimestamps? WriteTimestamps { get; init; }

    public IFreeSpace? FreeSpace { get; init; }

    public IReplicas? Replicas { get; init; }

    /// <summary>Without it, each collection is one entry.</summary>
    public IPageOwners? PageOwners { get; init; }

    /// <summary>The databases that may have entries: the first 16, and the high ones in use.</summary>
    /// <remarks>A store without <see cref="HighDatabases"/>, such as Cassandra, cannot tell which high ones are in use, and names none.</remarks>
    public async Task<(WriteResult Result, int[] Databases)> FindDatabasesAsync(CancellationToken cancellationToken)
    {
        (WriteResult result, IReadOnlyList<int> high) = HighDatabases is null
            ? (WriteResult.Ok, Array.Empty<int>())
            : await HighDatabases.FindHighAsync(cancellationToken).ConfigureAwait(false);
        return (result, [.. Enumerable.Range(0, Databases.Count), .. high]);
    }
}
