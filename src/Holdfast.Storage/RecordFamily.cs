using System.Text;

namespace Holdfast.Storage;

/// <summary>What a flush, a backup, a repair and a move do with a record.</summary>
public enum RecordFate
{
    /// <summary>A flush, a backup and a repair keep the record. A move neither forwards nor copies it.</summary>
    StaysInStore,

    /// <summary>The same, but the sweeper removes the record once its collection is gone. A move writes the collection anew.</summary>
    FollowsCollection,

    /// <summary>The embedded store writes the record itself, outside any commit, and sets it again in a repair.</summary>
    KeptByEngine,
}

/// <summary>Who can decrypt a record on a stolen disk. Its key is its secret. Cassandra encrypts nothing.</summary>
public enum RecordExposure
{
    /// <summary>Everybody can work out the key. So the value must reveal no session.</summary>
    Readable,

    /// <summary>The thief needs the id of a session, or another secret.</summary>
    NeedsSecret,
}

/// <summary>A row of <see cref="RecordFamilies"/>.</summary>
/// <param name="Name">Begins each key, so it can never change. It ends with a slash if the family has several records.</param>
/// <param name="Owner">The class that writes the records.</param>
/// <param name="Lifetime">For readers. The owner sets the expiry of each record.</param>
/// <param name="MayUseReserve">Whether a store honours <see cref="Change.MayUseDiskReserve"/> for these records.</param>
public sealed record RecordFamily(
    string Name,
    string Owner,
    string Lifetime,
    RecordExposure Exposure,
    RecordFate Fate,
    bool MayUseReserve
)
{
    private readonly byte[] _prefix = [.. CommonPrefix, .. Encoding.ASCII.GetBytes(Name)];

    /// <summary>No client can name such a key, because <see cref="Databases.KeyOf"/> escapes a name with NUL.</summary>
    public static ReadOnlySpan<byte> CommonPrefix => "\0holdfast-"u8;

    public ReadOnlySpan<byte> Prefix => _prefix;

    public bool HasSeveral => Name[^1] == '/';

    /// <summary>The key of a family with one record.</summary>
    public SessionKey Key
    {
        get
        {
            Invariant.Check(!HasSeveral);
            return new(_prefix);
        }
    }

    public SessionKey KeyOf(string name) => KeyOf(Encoding.UTF8.GetBytes(name));

    /// <param name="name">Kask's table takes only UTF-8.</param>
    public SessionKey KeyOf(ReadOnlySpan<byte> name)
    {
        Invariant.Check(HasSeveral);
        return new((byte[])[.. _prefix, .. name]);
    }

    public bool Contains(in SessionKey key) =>
        HasSeveral ? key.Utf8.Span.StartsWith(_prefix) : key.Utf8.Span.SequenceEqual(_prefix);
}
