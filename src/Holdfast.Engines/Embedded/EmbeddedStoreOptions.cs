namespace Holdfast.Engines.Embedded;

/// <summary>When an acknowledged write is on disk.</summary>
public enum Durability
{
    /// <summary>On disk before the answer (fsync of the write-ahead log): survives a power cut.</summary>
    Sync,

    /// <summary>
    /// Handed to the kernel before the answer, fsync every <see cref="EmbeddedStoreOptions.RelaxedSyncInterval"/>:
    /// survives the process, and a power cut loses at most that much.
    /// </summary>
    Relaxed,
}

/// <summary>The configuration section <c>storage.embedded</c>.</summary>
public sealed class EmbeddedStoreOptions
{
    private const long DefaultMinFreeBytes = 256L * 1024 * 1024;

    /// <summary>The folder that holds the data; created when absent. Relative paths start at the working directory.</summary>
    public string Path { get; set; } = "holdfast-data";

    /// <summary>When an acknowledged write is on disk.</summary>
    public Durability Durability { get; set; } = Durability.Sync;

    /// <summary>How often <see cref="Durability.Relaxed"/> syncs the log to disk.</summary>
    public TimeSpan RelaxedSyncInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Below this much free space on the data's filesystem, writes are refused; reads and deletes go on.</summary>
    /// <remarks>The default value stands for at most an eighth of that filesystem, also in a saved output of <c>config show</c>.</remarks>
    public long MinFreeBytes { get; set; } = DefaultMinFreeBytes;

    /// <summary>At this size of the store, it acts as on a full disk. 0 for no bound.</summary>
    public long MaxBytes { get; set; }

    /// <summary>Memory for values kept ready to be read.</summary>
    public long CacheBytes { get; set; } = 64L * 1024 * 1024;

    /// <summary>Memory for the exact ends of renewed entries. Beyond it, the oldest of them are written once more.</summary>
    public long RenewalBytes { get; set; } = 32L * 1024 * 1024;

    /// <summary>At least 32 secret bytes with which the id of each entry is stored, so that keys can be listed. Empty to store no ids.</summary>
    public ReadOnlyMemory<byte> ListingSecret { get; set; }

    /// <summary>
    /// Lets the callers of writes continue on the store's one writing thread, which saves a change of threads. None of them may block.
    /// </summary>
    public bool CompletesOnWriter { get; set; }

    /// <summary>Writes that may wait for the disk at one time; further ones are answered 'unavailable'.</summary>
    public int MaxQueuedWrites { get; set; } = 16_384;

    /// <summary>For so long, an expired entry stays, so that a read can tell that it has expired.</summary>
    public TimeSpan History { get; set; }

    /// <summary>Whether a new store without a <see cref="ListingSecret"/> gets an <see cref="Files.OwnSecret"/>.</summary>
    public bool ListsByDefault { get; set; }

    /// <summary>The files beside the store that are not its own.</summary>
    public Files.SiteFiles Site { get; set; } = Files.SiteFiles.Usual;

    /// <summary>The lines of <c>storage.secret_file</c>.</summary>
    internal IReadOnlyList<string> ValueSecrets { get; set; } = [];

    /// <summary>The passwords of Redis clients. Without <see cref="ValueSecrets"/>, they seal the <see cref="Files.OwnSecret"/>.</summary>
    internal IReadOnlyList<string> Passwords { get; set; } = [];

    /// <summary>The secret that <see cref="ListingSecret"/> replaces; empty for none.</summary>
    internal ReadOnlyMemory<byte> PreviousListingSecret { get; set; }

    /// <summary><see cref="MinFreeBytes"/> for a filesystem of this size. A compaction rewrites up to an eighth of a small one.</summary>
    internal long MinFreeBytesOn(long diskBytes) => MinFreeBytes == DefaultMinFreeBytes ? Math.Min(MinFreeBytes, diskBytes / 8) : MinFreeBytes;
}

/// <summary>The store's folder cannot be used. The message contains the path, the cause and the remedy.</summary>
public sealed class StoreOpenException(string message, Exception? innerException = null) : Exception(message, innerException);
