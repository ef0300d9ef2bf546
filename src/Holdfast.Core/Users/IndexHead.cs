using System.Security.Cryptography;
using Holdfast.Storage;

namespace Holdfast.Users;

/// <summary>An application in which a user has logged in.</summary>
/// <param name="InUseUntilMs">All sessions of the application expire by this time, except sessions without a TTL.</param>
public sealed record KnownApplication(Application Application, long InUseUntilMs);

/// <summary>An operator has ended all sessions from before a time.</summary>
public readonly record struct BulkEnd(long AtMs, long BeforeMs);

/// <summary>What the index of users knows about itself. Each edit returns a copy. This class does no I/O.</summary>
/// <remarks><see cref="Encode"/> defines the stored format, which begins with a version byte.</remarks>
/// <param name="Epoch">Random, and never 0. Only the stamps with this epoch have rows.</param>
/// <param name="CompleteFromMs">By then, each session without a row has either entered or expired.</param>
/// <param name="Attributes">The value of <c>sessions.user_attribute</c> for which that holds.</param>
/// <param name="HasMoreApplications">True if the list has been too short for all applications.</param>
/// <param name="BulkEnd">The last one; <c>default</c> for none.</param>
public sealed record IndexHead(
    uint Epoch,
    long CompleteFromMs,
    string Attributes,
    bool HasMoreApplications,
    BulkEnd BulkEnd,
    List<KnownApplication> Applications
)
{
    /// <summary>Sessions may be missing, and nobody has found out yet how long they can live.</summary>
    public const long NotExamined = long.MaxValue;

    /// <summary>Clients choose the prefixes, and so the number of applications.</summary>
    private const int MaxApplications = 200;
    private const int MaxNameLength = 256;
    private const long LongestUseMs = 30 * TimeSpan.MillisecondsPerDay;
    private const byte Version = 1;

    public static SessionKey Key => RecordFamilies.UserIndexHead.Key;

    public static IndexHead CreateNew(string attributes) => new(DrawEpoch(), NotExamined, attributes, false, default, []);

    /// <summary>Returns null for the record of a later version.</summary>
    public static IndexHead? Decode(byte[] bytes)
    {
        using BinaryReader stored = new(new MemoryStream(bytes));
        return stored.ReadByte() != Version
            ? null
            : new(
                stored.ReadUInt32(),
                stored.ReadInt64(),
                stored.ReadString(),
                stored.ReadBoolean(),
                new(stored.ReadInt64(), stored.ReadInt64()),
                [.. Enumerable.Range(0, stored.ReadInt32()).Select(_ => ReadApplication(stored))]
            );
    }

    public byte[] Encode()
    {
        using MemoryStream bytes = new();
        using BinaryWriter stored = new(bytes);
        stored.Write(Version);
        stored.Write(Epoch);
        stored.Write(CompleteFromMs);
        stored.Write(Attributes);
        stored.Write(HasMoreApplications);
        stored.Write(BulkEnd.AtMs);
        stored.Write(BulkEnd.BeforeMs);
        stored.Write(Applications.Count);
        foreach (var ((database, prefix, guard), untilMs) in Applications)
        {
            stored.Write(database);
            stored.Write(prefix);
            stored.Write(guard);
            stored.Write(untilMs);
        }

        return bytes.ToArray();
    }

    /// <summary>Returns this very object unless the application is new, or has a session that lives longer than all before.</summary>
    public IndexHead With(Application application, long coveredUntilMs, long nowMs)
    {
        var untilMs = coveredUntilMs == OwnerStamp.Forever ? nowMs + LongestUseMs : coveredUntilMs;
        var known = Applications.Find(one => one.Application == application);
        if (known?.InUseUntilMs >= untilMs)
        {
            return this;
        }

        var others = Applications.FindAll(one =>
            one != known && (Applications.Count < MaxApplications || one.InUseUntilMs + Coverage.HistoryMs >= nowMs)
        );
        if (others.Count >= MaxApplications || application.Prefix.Length + application.Guard.Length > MaxNameLength)
        {
            return HasMoreApplications ? this : this with { HasMoreApplications = true };
        }

        // All logins share the head. With a day of margin, an application's logins rewrite the head only about once a day.
        return this with
        {
            Applications = [.. others, new(application, untilMs + TimeSpan.MillisecondsPerDay)],
        };
    }

    /// <summary>With other attributes, a session can have another user. The new epoch lets each one enter again.</summary>
    public IndexHead For(string attributes) =>
        attributes == Attributes
            ? this
            : this with
            {
                Epoch = DrawEpoch(),
                CompleteFromMs = NotExamined,
                Attributes = attributes,
            };

    private static uint DrawEpoch() => (uint)RandomNumberGenerator.GetInt32(1, int.MaxValue);

    private static KnownApplication ReadApplication(BinaryReader stored) =>
        new(new(stored.ReadInt32(), stored.ReadString(), stored.ReadString()), stored.ReadInt64());
}
