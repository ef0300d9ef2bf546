using Holdfast.Storage;

namespace Holdfast.Options;

public sealed class LimitsOptions
{
    public int MaxValueBytes = 1024 * 1024;
    public int MaxKeyBytes = 1024;

    /// <summary>400 days, the longest life of a cookie in a browser.</summary>
    public SessionTtl MaxTtl = new(400 * 24 * 60 * 60);
    public long MaxBufferedBytes = 192 * 1024 * 1024;
    public int MaxConnections = 16_384;
    public int MaxConnectionsPerClient = 8_192;

    /// <summary>MediaWiki gives up after three seconds.</summary>
    public TimeSpan ClientTimeout = TimeSpan.FromSeconds(3);
}
