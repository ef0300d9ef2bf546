using System.Security.Cryptography;
using System.Text;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Options;
using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;

namespace Holdfast.Users;

/// <summary>What all work on the index of users shares in one instance. docs/internals/design/users.md has the reasons. Thread-safe.</summary>
public sealed class UserIndex(
    SessionServiceOptions options,
    IEntryStore store,
    Roster roster,
    Tombstones tombstones,
    IUserObserver history
)
{
    private static readonly Limitation s_off = new(
        "the index of users is off",
        "Set sessions.user_index to true on all instances."
    );

    private static readonly Limitation s_otherInstances = new(
        "another instance does not keep the index of users",
        "Upgrade all instances, and set sessions.user_index to true on each."
    );

    private static readonly Limitation s_otherStore = new("this storage cannot keep the index of users", "Use another engine.");

    private readonly bool _isOn = options.IndexesUsers;
    private readonly OwnerCache _owners = new();
    private readonly ulong _seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
    private volatile IndexHead? _head;

    public IEntryStore Store => store;

    public Roster Roster => roster;

    public Tombstones Tombstones => tombstones;

    public IUserObserver History => history;

    public SessionRecognizer Recognizer { get; } = options.Recognizer;

    public UserFinder Finder { get; } = new(options.Users.Attributes);

    /// <summary>A note must not outlast the tombstone of a session that the index has ended.</summary>
    public SeenSessions Seen { get; } =
        new(Math.Min(SeenSessions.LongestTrustMs, (long)options.FinalLogout.Time.TotalMilliseconds));

    public IndexQueue Queue { get; } = new();

    public Labels Labels => new(store.Capabilities.KeyNames?.Secrets);

    /// <summary><c>sessions.max_per_user</c>; 0 for no limit.</summary>
    public int Limit => options.Users.MaxPerUser;

    /// <inheritdoc cref="IndexHead" path="/param[@name='Attributes']"/>
    public string Attributes { get; } = string.Join('\n', options.Users.Attributes);

    /// <summary>As this instance has last read it from the storage; null if it has found none.</summary>
    public IndexHead? Head
    {
        get => _head;
        set => _head = value;
    }

    /// <summary>0 while it is unknown.</summary>
    public uint Epoch => _head?.Epoch ?? 0;

    /// <summary>Whether entries have their <see cref="OwnerStamp"/>. Otherwise rows have the keys, and the values show the users.</summary>
    public bool HasStamps => store.Traits.KeepsOwners;

    /// <summary>Why the index is neither kept nor used at present; null if it is. Each request asks.</summary>
    public Limitation? Obstacle =>
        !_isOn ? s_off
        : store.Traits is { KeepsOwners: false, StoresKeysAsText: false } ? s_otherStore
        : store.WhyUnsupported(default, Need.UserIndex)
            ?? (roster.HasPeerWithout(InstanceRow.UsersFormat) ? s_otherInstances : null);

    public static UInt128[] OwnersOf(User[] users) => Array.ConvertAll(users, static user => user.Owner);

    public static Application ApplicationOf(in SessionKey key, Framework framework) =>
        new(
            Databases.DatabaseOf(key.Utf8.Span)!.Value,
            Encoding.UTF8.GetString(framework.ApplicationIn(Databases.NameOf(key).Span)),
            framework.Format.UsualGuard
        );

    /// <inheritdoc cref="IndexHead" path="/param[@name='CompleteFromMs']"/>
    public long CompleteFromMs(IndexHead? head) =>
        head?.Attributes == Attributes ? Math.Max(head.CompleteFromMs, Queue.GapUntilMs) : IndexHead.NotExamined;

    /// <summary>Returns none for a guest.</summary>
    public User[] UsersOf(in SessionKey key, in RecognizedSession session)
    {
        if (Finder.Find(session) is not [_, ..] logins)
        {
            return [];
        }

        var (usual, users) = (ApplicationOf(key, session.Framework), new User[logins.Count]);
        for (var index = 0; index < users.Length; index++)
        {
            var application = logins[index].Guard is [_, ..] guard ? usual with { Guard = guard } : usual;
            users[index] = new(application, application.OwnerOf(logins[index].Id));
        }

        return users;
    }

    /// <summary>The owners of <see cref="UsersOf"/>. This is quick if the session has had the same logins a short time ago.</summary>
    public UInt128[] OwnersOf(in SessionKey key, in RecognizedSession session)
    {
        var hash = Finder.HashLogins(session, KeyNames.Hash(key.Utf8.Span, _seed + (uint)session.Framework.GetHashCode()));
        if (_owners.Find(hash) is not { } owners)
        {
            _owners.Add(hash, owners = OwnersOf(UsersOf(key, session)));
        }

        return owners;
    }

    /// <summary>Recognizes the session in an entry that was read with its value. A large hash has its fields elsewhere, and shows no user.</summary>
    public RecognizedSession? Recognize(in SessionKey key, in Entry entry) =>
        Recognizer.Recognize(key, ValueView.Of(entry.Kind, entry.Value.ToMemory()));

    /// <summary>The users for whom the index answers. In a store without stamps, the entry must have its value.</summary>
    public UInt128[] OwnersOf(in SessionKey key, in Entry entry) =>
        HasStamps ? entry.Owners?.Owners ?? [] : OwnersInValue(key, entry);

    /// <summary>The users of an entry that was read with its value, whether it has entered the index or not.</summary>
    public UInt128[] OwnersInValue(in SessionKey key, in Entry entry) =>
        Recognize(key, entry) is { } session ? OwnersOf(key, session) : [];

    /// <summary>The row of a session that enters now.</summary>
    /// <param name="expiresAtMs">0 for never.</param>
    public IndexedSession RowOf(in SessionKey key, long expiresAtMs, long nowMs) =>
        new(
            NameOf(key),
            Tombstones.DigestOf(key),
            nowMs,
            expiresAtMs,
            Coverage.For(expiresAtMs, nowMs),
            SessionTtl.Until(expiresAtMs, nowMs).Seconds
        );

    /// <inheritdoc cref="IndexedSession" path="/param[@name='Name']"/>
    public byte[] NameOf(in SessionKey key) => HasStamps ? SealedEntry.NameOf(key) : key.Utf8.ToArray();

    /// <summary>The key with which the store finds the entry of a row.</summary>
    public SessionKey AddressOf(int database, byte[] name) => HasStamps ? StoredName.KeyOf(database, name) : new(name);
}
