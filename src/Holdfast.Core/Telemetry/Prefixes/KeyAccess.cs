namespace Holdfast.Telemetry.Prefixes;

/// <summary>What a served transaction has done with one key.</summary>
/// <param name="Requests">The commands or HTTP requests that have used the key.</param>
/// <param name="SavedBytes">The size of the value that was stored; null if none was.</param>
public readonly record struct KeyAccess(int Requests, long? SavedBytes)
{
    /// <summary>Whether the key had a value before; null if the storage was not asked.</summary>
    public bool? Existed { get; init; }

    /// <summary>Whether the key has a value afterwards.</summary>
    public bool Exists { get; init; }

    /// <summary>The expiry afterwards; 0 for never.</summary>
    public long ExpiresAtMs { get; init; }

    /// <summary>Of the value afterwards; null if that is not at hand, or if <see cref="KeyPick.WantsValue"/> is false.</summary>
    public uint? Checksum { get; init; }
}

/// <summary>Says which samples want to hear of an access.</summary>
/// <param name="Hash">Of the key.</param>
/// <param name="Weight">For how many accesses this one stands in the sample of requests; 0 if it is not in that sample.</param>
/// <param name="WantsValue">Whether <see cref="SeenValues"/> follows the key.</param>
public readonly record struct KeyPick(ulong Hash, int Weight, bool WantsValue)
{
    public bool IsWanted => Weight > 0 || WantsValue;
}
