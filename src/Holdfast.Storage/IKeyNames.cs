namespace Holdfast.Storage;

/// <summary>Mends the entries that lists leave out, or that have no secret or a lost one. No member brings back an entry that has ended.</summary>
public interface IKeyNames
{
    /// <summary>Null if the store has no secret for names.</summary>
    NamingRules? Rules { get; }

    ValueSecrets Secrets { get; }

    /// <summary>Stores the names of these keys. Values, versions and expiries stay as they are, and concurrent writes win.</summary>
    Task<WriteResult> StoreAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken);

    /// <summary>Seals the values of these keys with the present secret, in the same way.</summary>
    Task<WriteResult> AddSecretAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken);

    /// <summary>Deletes those entries that still have their header, and counts them.</summary>
    Task<(WriteResult Result, int Changed)> DeleteAsync(
        IReadOnlyList<UnlistedEntry> entries,
        CancellationToken cancellationToken
    );

    /// <summary>Gives an expiry to those entries that still have neither one nor a name, and counts them.</summary>
    Task<(WriteResult Result, int Changed)> ExpireAsync(
        IReadOnlyList<UnlistedEntry> entries,
        long endsAtMs,
        CancellationToken cancellationToken
    );
}

/// <summary>An entry whose name is unknown. Only its store understands the bytes.</summary>
public sealed record UnlistedEntry(byte[] StoredKey, byte[] Header);
