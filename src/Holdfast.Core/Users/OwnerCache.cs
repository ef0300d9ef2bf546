namespace Holdfast.Users;

/// <summary>Remembers the owner for a hash of a session's key and logins, so that most saves need not read their value. Thread-safe.</summary>
/// <remarks>It has a fixed size. Threads may overwrite each other's places, and a torn one then fails its checksum.</remarks>
internal sealed class OwnerCache
{
    private const int Size = 1 << 17;

    private Place[] Places => field ??= new Place[Size];

    /// <summary>Returns null if the hash is unknown, and no owner for a guest.</summary>
    public UInt128[]? Find(ulong hash)
    {
        var (low, high, checksum) = Places[hash % Size];
        return checksum != (hash ^ low ^ high) ? null
            : (low | high) == 0 ? []
            : [new(high, low)];
    }

    /// <summary>A session with several users is rare, and is not remembered.</summary>
    public void Add(ulong hash, UInt128[] owners)
    {
        if (owners.Length <= 1)
        {
            var (low, high) = owners is [var owner] ? ((ulong)owner, (ulong)(owner >> 64)) : (0, 0);
            Places[hash % Size] = new(low, high, hash ^ low ^ high);
        }
    }

    private readonly record struct Place(ulong Low, ulong High, ulong Checksum);
}
