namespace Holdfast.Configuration;

/// <summary>The section <c>move</c>.</summary>
internal sealed class MoveOptions
{
    /// <summary>A <see cref="RedisUrl"/>; null without a move.</summary>
    public string? From;
    public string? Password;
    public TimeSpan Timeout = TimeSpan.FromSeconds(2.5);
    public string? TlsCaPath;
    public string? TlsCertificatePath;
    public string? TlsKeyPath;
}
