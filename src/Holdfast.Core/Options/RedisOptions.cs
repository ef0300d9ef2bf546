using Holdfast.Storage;

namespace Holdfast.Options;

public sealed class RedisOptions
{
    public const int UsualPort = 6379;

    /// <summary>One or more hosts, with commas between.</summary>
    public string ListenAddress = "localhost";

    /// <summary>Null for no port.</summary>
    public int? ListenPort;

    /// <summary>Null for none. With it, <see cref="ListenPort"/> and <see cref="SentinelPort"/> have no TLS.</summary>
    public int? TlsPort;

    /// <summary>Zero for never.</summary>
    public TimeSpan IdleTimeout;

    /// <summary>Null for none. It holds for HTTP too. From a file, it has a password on each line.</summary>
    public string? Password;

    /// <summary>Whether clients beyond loopback must authenticate.</summary>
    public bool IsProtected = true;

    /// <summary>The path of a Unix socket; null for none.</summary>
    public string? Socket;
    public UnixFileMode SocketMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    /// <summary>A name or a number; null for the group of the process.</summary>
    public string? SocketGroup;

    /// <summary>Null to answer no Sentinel clients.</summary>
    public int? SentinelPort;
    public int? SentinelTlsPort;
    public string SentinelName = "mymaster";

    /// <summary><c>HOST:PORT</c>; null for the address at which each client has reached the Sentinel port.</summary>
    public string? SentinelAnnounce;

    public bool HasListener => (ListenPort ?? TlsPort) is not null || Socket is not null;

    /// <summary>The life of a string that is written without a time. Null to let the store decide.</summary>
    public SessionTtl? DefaultTtl;

    public TimeSpan StorageWait = TimeSpan.FromSeconds(150);

    public int DatabaseCount = Databases.Count;

    /// <summary>Whether clients may flush a database; null for only those without a live session. The operator always may.</summary>
    public bool? AllowsFlush;

    /// <summary>Not a setting: the name that a <c>redis.conf</c> gives a command, by its own name in capitals. Empty turns it off.</summary>
    public Dictionary<string, string> RenamedCommands = [];

    /// <summary>The letters of <c>notify-keyspace-events</c>; null for none.</summary>
    public string? NotifyKeyspaceEvents;

    /// <summary>Not a setting: <c>limits.max_value_bytes</c> if that is set.</summary>
    public int MaxValueBytes = 8 * 1024 * 1024;

    /// <summary>Not a setting: <c>limits.max_value_bytes</c> if that is set. Up to 4 GiB, the number of items fits an <see cref="int"/>.</summary>
    public long MaxCollectionBytes = 4L << 30;

    /// <summary>0 keeps each collection in one entry.</summary>
    public int PageBytes = 2048;

    /// <summary>Not a setting: <c>limits.max_ttl</c> if that is set.</summary>
    public SessionTtl MaxTtl = SessionTtl.Never;
}
