using Holdfast.Options;

namespace Holdfast.Move.Old;

/// <summary>How to log in to the old store or to its Sentinels.</summary>
/// <param name="ReadPassword">Returns the current password; null for none.</param>
/// <param name="Tls">Null without TLS.</param>
internal sealed record OldLogin(string? User, Func<string?> ReadPassword, ClientTls? Tls);
