using Holdfast.Frameworks;

namespace Holdfast.Options;

/// <summary>The sections of the configuration that decide what happens to a session.</summary>
public sealed record SessionServiceOptions(
    ServiceOptions Service,
    LimitsOptions Limits,
    RedisOptions Redis,
    FinalLogoutOptions FinalLogout,
    TimeSpan History,
    SessionKeyOptions SessionKeys
)
{
    /// <summary><c>storage.embedded.max_bytes</c>; 0 for a store without a bound.</summary>
    public long StoreBytes { get; init; }

    public UserOptions Users { get; init; } = new();

    /// <summary>Beside Kask, the index would miss the logins that Kask stores.</summary>
    public bool IndexesUsers => Users.IsIndexed ?? !Service.ReplacesKask;

    public SessionRecognizer Recognizer { get; } = new(FrameworkTable.Recognized, SessionKeys.Frameworks, FinalLogout.Prefixes);
}
