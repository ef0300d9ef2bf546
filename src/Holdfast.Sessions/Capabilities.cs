namespace Holdfast.Sessions;

/// <summary>Everything in which stores differ. Each store declares its capabilities once, and the program asks nothing else.</summary>
/// <remarks>By default, a store meets every <see cref="Need"/>, and has no optional operation.</remarks>
internal record Capabilities
{
    public static Capabilities Default { get; } = new();

    /// <summary>
    /// Returns null if the store meets a need for a key. The key is the default for a need that is not about one key. Every request
    /// asks, so this must be cheap.
    /// </summary>
    public Func<SessionKey, Need, Limitation?> WhyUnsupported { get; init; } = static (_, _) => null;

    /// <summary>True if the store has served while a write without a TTL still got <c>default_ttl</c>. Its clients may rely on that.</summary>
    public bool KeepsDefaultTtl { get; init; }

    /// <inheritdoc cref="IEntryStore.MayReadUnconfirmed"/>
    public bool MayReadUnconfirmed { get; init; }

    /// <inheritdoc cref="IEntryStore.MayLag"/>
    public bool MayLag { get; init; }

    /// <summary>True if a read can have an <see cref="EntryResult.Expired"/>.</summary>
    public bool KeepsExpired { get; init; }

    /// <summary>True if other programs may change the entries too. Their deletes leave no record.</summary>
    public bool HasOtherWriters { get; init; }

    /// <summary>True while a move forwards to a store that takes large collections without pages.</summary>
    public bool ForwardsLargeCollections { get; init; }

    /// <summary>True at the first start after the restore of a backup.</summary>
    public bool IsJustRestored { get; init; }

    /// <summary>The ids of the collections that had <see cref="PageOwner.NeedsCheck"/> at the start; null for none.</summary>
    public IReadOnlySet<long>? RepairedCollections { get; init; }

    /// <summary>How far <see cref="IEntryStore.NowMs"/> can be from the clock that all instances share.</summary>
    public Func<long> ClockErrorMs { get; init; } = static () => 0;

    /// <summary>Hexadecimal digits that all instances know, and that the storage does not. Null if messages stay within one process.</summary>
    /// <remarks>The instances pass their messages in entries. The key of an entry encrypts its value, so these keys contain the secret.</remarks>
    internal string? MessageSecret { get; init; } // internal, so that the record's ToString leaves it out

    /// <summary>The same for the instances that still have the previous secret; null if no secret is being replaced.</summary>
    internal string? PreviousMessageSecret { get; init; }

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
    public async Task<(WriteResult Result, int[] Databases)> FindDatabasesAsync(CancellationToken cancellationToken)
    {
        (WriteResult result, IReadOnlyList<int> high) = HighDatabases is null
            ? (WriteResult.Ok, Array.Empty<int>())
            : await HighDatabases.FindHighAsync(cancellationToken).ConfigureAwait(false);
        return (result, [.. Enumerable.Range(0, Databases.Count), .. high]);
    }

    /// <summary>The adapter behind the public <see cref="IEntryStore.GetFeature"/>. A slow listing is found only by its own type.</summary>
    public TFeature? FindPublic<TFeature>()
        where TFeature : class =>
        typeof(TFeature) == typeof(ISlowListing)
            ? SlowListing as TFeature
            : new object?[] { Listing, SealedExport, SealedImport, BackdatedWrites, Truncation }
                .OfType<TFeature>()
                .FirstOrDefault();
}
