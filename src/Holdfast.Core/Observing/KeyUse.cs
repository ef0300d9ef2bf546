using Holdfast.Frameworks;
using Holdfast.Storage;

namespace Holdfast.Observing;

public enum KeyRead : byte
{
    None,
    Hit,
    Miss,
}

public enum KeyWrite : byte
{
    None,

    /// <summary>A new value, as a page gives its session.</summary>
    Save,

    /// <summary>Only a new expiry.</summary>
    Renew,

    /// <summary>A change of a counter, set or list.</summary>
    Edit,
    Delete,
    Rename,
}

/// <summary>What a served request has done with one key: first the read, and then the write.</summary>
/// <param name="ExpiresAtMs">The expiry afterwards; 0 for never.</param>
/// <param name="Expired">What a miss has found.</param>
public readonly record struct KeyUse(KeyRead Read, KeyWrite Write, long ExpiresAtMs = 0, ExpiredEntry? Expired = null)
{
    /// <summary>The commands of one pipeline can miss a key several times, and after its delete.</summary>
    public int Misses { get; init; } = Read == KeyRead.Miss ? 1 : 0;

    /// <summary>The size of the value afterwards; 0 if it is unknown.</summary>
    public long Size { get; init; }

    /// <summary>The value afterwards. It is valid only during the call that gets this use.</summary>
    public ValueView Value
    {
        get => Served?.TryPeek(out _) is true ? ValueView.Of(Served.ToMemory()) : field;
        init;
    } = ValueView.Unknown;

    /// <summary>The string that an HTTP request has found. It is still in the store's memory, and few uses need a copy.</summary>
    public SessionValue? Served { private get; init; }

    /// <summary>True if a logout has dropped the request's write. <see cref="Value"/> is then the value that was not stored.</summary>
    public bool IsStoppedSave { get; init; }

    public bool GivesTtl => Write is KeyWrite.Save or KeyWrite.Renew;
}
