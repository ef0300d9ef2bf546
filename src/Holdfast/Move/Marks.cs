using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>
/// Entries of the new store that say: nothing more comes from the old store for this key, or for this database. Without them, a session
/// that was deleted would look like one that is not copied yet.
/// </summary>
/// <remarks>The name of a mark is the public half of the key's hash, because a sealed entry reveals no more of its key.</remarks>
internal sealed class Marks(string moveId)
{
    /// <summary>A mark lives so much longer than the old entry that it hides.</summary>
    private const long MarginMs = TimeSpan.MillisecondsPerDay;

    public SessionKey Of(SessionKey key) => Of(Databases.DatabaseOf(key.Utf8.Span)!.Value, SealedEntry.NameOf(key));

    /// <param name="name">As <see cref="SealedEntry.Name"/>, which is all that the copy of a sealed entry knows of its key.</param>
    public SessionKey Of(int database, byte[] name) => Create($"{database}/{Convert.ToHexStringLower(name)}");

    public SessionKey OfDatabase(int database) => Create($"{database}");

    /// <summary>The key of the <see cref="CopyTicket"/>.</summary>
    public SessionKey Ticket => Create("ticket");

    /// <summary>The key of the <see cref="CopyClaim"/> for the entry with a mark.</summary>
    public static SessionKey ClaimOf(SessionKey mark) => new((byte[])[.. mark.Utf8.Span, .. "/claim"u8]);

    /// <summary>The change after which nothing more comes into a database.</summary>
    public Change Close(int database) => Put(OfDatabase(database));

    /// <param name="oldEndsAtMs">The end of the entry in the old store; 0 for never.</param>
    public static Change Put(SessionKey mark, long oldEndsAtMs = 0, Condition condition = Condition.Always) =>
        new(ChangeKind.Put, mark, condition)
        {
            Value = new("1"u8.ToArray()),
            EndsAtMs = oldEndsAtMs is 0 or > long.MaxValue - MarginMs ? 0 : oldEndsAtMs + MarginMs,
        };

    public static Change Absent(SessionKey mark) => new(ChangeKind.Check, mark, Condition.Absent);

    private SessionKey Create(string name) => RecordFamilies.MigratedKey.KeyOf($"{moveId}/{name}");
}
