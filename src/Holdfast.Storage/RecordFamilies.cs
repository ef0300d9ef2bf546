using static Holdfast.Storage.RecordExposure;
using static Holdfast.Storage.RecordFate;

namespace Holdfast.Storage;

/// <summary>All entries that Holdfast stores for itself. They lie in no database, so no client can read, count or flush them.</summary>
/// <remarks><c>RecordFamilyTests</c> takes each row through a flush, a backup, a repair, a move and a full disk.</remarks>
public static class RecordFamilies
{
    private static readonly List<RecordFamily> s_all = [];

    public static IReadOnlyList<RecordFamily> All => s_all;

    // Logouts and proxies

    /// <summary>The last logout of a key. That of a flush is readable.</summary>
    public static RecordFamily Tombstone { get; } = Add("ended/", "Tombstones", "5 minutes", NeedsSecret);

    /// <summary>Drops the late saves of a session.</summary>
    public static RecordFamily FinalTombstone { get; } =
        Add("logout/", "Tombstones", "sessions.final_logout", NeedsSecret, reserve: true);

    /// <summary>A page with the hashes of the keys that <c>sessions end-all</c> has removed.</summary>
    public static RecordFamily EndedKeys { get; } = Add("ended-keys/", "EndedList", "sessions.final_logout", Readable);

    /// <summary>Leads to those pages.</summary>
    public static RecordFamily EndedKeysIndex { get; } =
        Add("ended-lists", "EndedLists", "sessions.final_logout", Readable, reserve: true);

    /// <summary>Stops the writes of a link that its proxy has given up.</summary>
    public static RecordFamily Fence { get; } = Add("fence/", "ProxyCommands", "30 days", NeedsSecret, reserve: true);

    /// <summary>The replies of a link's last commit.</summary>
    public static RecordFamily Receipt { get; } = Add("receipt/", "ReceiptLog", "10 minutes", NeedsSecret, reserve: true);

    /// <summary>A random id, by which a proxy tells one storage from another.</summary>
    public static RecordFamily StorageId { get; } = Add("storage", "SelfReport", "for ever", Readable, reserve: true);

    // The index of users

    /// <summary>The sessions of one user, by their stored names. The secret of the storage encrypts their labels.</summary>
    public static RecordFamily UserSessions { get; } =
        Add("user/", "UserRecord", "a week longer than the user's sessions", Readable);

    /// <summary>The epoch of the index, its applications, and from when on it is complete.</summary>
    public static RecordFamily UserIndexHead { get; } = Add("user-index", "IndexHead", "for ever", Readable);

    // Large collections

    /// <summary>A node of a tree. The secret in the collection's root encrypts it once more.</summary>
    public static RecordFamily Page { get; } =
        Add("page/", "StoredCollection", "its collection's", NeedsSecret, FollowsCollection, reserve: true);

    /// <summary>Leads the sweeper from pages to their root.</summary>
    public static RecordFamily PageOwner { get; } =
        Add("owner/", "StoredCollection", "its collection's", Readable, FollowsCollection, reserve: true);

    /// <summary>Keeps new pages that have no root yet.</summary>
    public static RecordFamily Upload { get; } = Add("upload/", "PageUpload", "1 minute", Readable);

    /// <summary>While it exists, only its holder changes the collection.</summary>
    public static RecordFamily Lease { get; } = Add("lease/", "CollectionLease", "up to 16 seconds", Readable);

    /// <summary>The sweeper has missed a root. A failover that brings the root back loses this record too.</summary>
    public static RecordFamily Orphan { get; } = Add("orphan/", "PageSweeper", "1 hour", Readable);

    // Moves

    /// <summary>The phase and the progress. It has the URL of a move out, with any password in it.</summary>
    public static RecordFamily Move { get; } = Add("move", "MoveRecord", "for ever", Readable);

    /// <summary>Nothing more comes from the old store for a key or a database. Also a copy's ticket and claims.</summary>
    public static RecordFamily MigratedKey { get; } =
        Add("moved/", "Marks", "a day longer than the old entry", Readable, reserve: true);

    /// <summary>Makes Redis the source of truth.</summary>
    public static RecordFamily MoveOutFence { get; } = Add("left/", "DepartureRecord", "for ever", Readable);

    /// <summary>Tells an instance not to serve without the state of the move.</summary>
    public static RecordFamily MoveOutWitness { get; } = Add("leaving/", "Witnesses", "for ever", Readable);

    // Messages and history

    /// <summary>Subscriptions and batches. The classes of key events and the secret's fingerprint are readable.</summary>
    public static RecordFamily Messages { get; } = Add("messages/", "Broker", "seconds, or until replaced", NeedsSecret);

    /// <summary>How a key has ended. That of a flush is readable.</summary>
    public static RecordFamily History { get; } = Add("history/", "KeyHistory", "sessions.history", NeedsSecret);

    // Health and maintenance

    /// <summary>A row for each instance.</summary>
    public static RecordFamily Instances { get; } = Add("instances", "InstanceList", "10 minutes", Readable);

    /// <summary>A test session of one process and coordinator.</summary>
    public static RecordFamily Canary { get; } = Add("canary/", "Canary", "10 minutes", Readable);

    /// <summary>A test session that must not vanish.</summary>
    public static RecordFamily Sentinel { get; } = Add("sentinel/", "SentinelSessions", "at least 10 minutes", Readable);

    /// <summary>Is only read. The CQL client reads keys below <c>probe/</c> likewise.</summary>
    public static RecordFamily Probe { get; } = Add("probe", "IEntryStore", "never written", Readable);

    /// <summary>The host of a data centre that is cleared to stop.</summary>
    public static RecordFamily HostStop { get; } = Add("stop/", "IHostStops", "1 day", Readable);

    /// <summary>The coordinator of a data centre that an operator has drained.</summary>
    public static RecordFamily DrainedHost { get; } = Add("drained/", "DrainedHost", "for ever", Readable);

    /// <summary>A data centre has served while another was away, so the other may lack logouts.</summary>
    public static RecordFamily Separation { get; } = Add("separation/", "SeparationWatch", "for ever", Readable);

    /// <summary>An operator has taken an instance out of use that cannot note this in its own folder.</summary>
    public static RecordFamily Depooled { get; } = Add("depooled/", "Depooling", "until 'holdfast pool'", Readable);

    /// <summary>The operator has emptied Kask's table.</summary>
    public static RecordFamily Truncation { get; } = Add("truncated", "TableTruncation", "1 day", Readable);

    /// <summary>The mark of the secret that was chosen last for new values. A mark does not reveal its secret.</summary>
    public static RecordFamily LastSecret { get; } = Add("secret", "SecretChoice", "for ever", Readable);

    /// <summary>The time of the last backup.</summary>
    public static RecordFamily LastBackup { get; } = Add("backup", "EmbeddedBackups", "for ever", Readable);

    /// <summary>Expires after all locks of sessions that the embedded store has not synced.</summary>
    public static RecordFamily LockHorizon { get; } = Add("locks", "SessionLocks", "up to 35 seconds", Readable);

    /// <summary>How much of the journal RocksDB has.</summary>
    public static RecordFamily MergeMark { get; } = Add("journal", "MergeMark", "for ever", Readable, KeptByEngine);

    /// <summary>Returns null for the key of a client.</summary>
    public static RecordFamily? Of(SessionKey key) => s_all.Find(family => family.Contains(key));

    private static RecordFamily Add(
        string name,
        string owner,
        string lifetime,
        RecordExposure exposure,
        RecordFate fate = StaysInStore,
        bool reserve = false
    )
    {
        s_all.Add(new(name, owner, lifetime, exposure, fate, reserve));
        return s_all[^1];
    }
}
