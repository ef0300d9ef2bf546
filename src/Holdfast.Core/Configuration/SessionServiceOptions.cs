namespace Holdfast.Configuration;

/// <summary>The sections of the configuration that decide what happens to a session.</summary>
internal sealed record SessionServiceOptions(
    ServiceOptions Service,
    LimitsOptions Limits,
    RedisOptions Redis,
    FinalLogoutOptions FinalLogout,
    TimeSpan History,
    SessionKeyOptions SessionKeys
);
