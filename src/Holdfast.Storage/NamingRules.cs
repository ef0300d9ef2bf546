namespace Holdfast.Storage;

/// <summary>How a running store treats the names of keys. The program changes these rules, and the store follows them. Thread-safe.</summary>
public sealed class NamingRules(bool hasPrevious)
{
    /// <summary>True while another instance can open only the names of the previous secret.</summary>
    public volatile bool SealsWithPrevious;

    /// <summary>False while no name of an unknown secret is stored. A read then need not open the name that it finds.</summary>
    public volatile bool ExpectsUnknownSecrets = true;

    /// <summary>Gets each key that is read, and that lists leave out. It must not block, and only borrows the key.</summary>
    public volatile Action<SessionKey>? NoteUnlisted;

    /// <summary>Whether the store has <c>listing.previous_key_file</c>.</summary>
    public bool HasPrevious => hasPrevious;
}
