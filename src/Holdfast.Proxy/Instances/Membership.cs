namespace Holdfast.Proxy.Instances;

/// <summary>Whether an instance has the storage of the others.</summary>
public enum StorageMatch
{
    Pending,
    Shares,

    /// <summary>It serves, and cannot tell its storage.</summary>
    Unchecked,
    OtherStorage,

    /// <summary>Its storage has the right id, and is not the same: it was restored from a backup, or cloned.</summary>
    Copy,
}

/// <summary>What <see cref="StorageChoice"/> and <see cref="LoginChoice"/> remember of one address.</summary>
public sealed class Membership
{
    public StorageMatch Verdict { get; set; }

    public LoginVerdict Login { get; set; }

    /// <summary>The process that the verdict is about.</summary>
    public string? Process { get; set; }

    /// <summary>Admitted instances that have found each other have the same group. An older group has a lower number.</summary>
    public int Group { get; set; }

    /// <summary>Since when that process and a witness have failed to find each other, although they should.</summary>
    public TimeSpan? Since { get; set; }

    /// <summary>The id that this address last had while it was admitted. It outlasts the process.</summary>
    public string? AdmittedStorage { get; set; }
}
