namespace Holdfast.Options;

/// <summary>The section <c>move</c>.</summary>
public sealed class MoveOptions
{
    /// <summary>A <see cref="RedisUrl"/>; null without a move.</summary>
    public string? From;
    public string? Password;
    public string? SentinelPassword;
    public TimeSpan Timeout = TimeSpan.FromSeconds(2.5);
    public string? TlsCaPath;
    public string? TlsCertificatePath;
    public string? TlsKeyPath;
    public string? TlsFingerprint;

    /// <summary>Not a setting: null unless the password comes from a file.</summary>
    public Func<string>? ReadPassword;

    /// <inheritdoc cref="ReadPassword"/>
    public Func<string>? ReadSentinelPassword;

    private ClientTls? _tls;

    /// <summary>The first call reads the files. All connections share the result, so that one reload reaches them all.</summary>
    /// <exception cref="IOException">A file cannot be used.</exception>
    public ClientTls ReadTls() => LazyInitializer.EnsureInitialized(ref _tls, () => new(this));
}
