using System.Net;

namespace Holdfast.Access;

/// <summary>Who has sent a token or a password.</summary>
/// <param name="Client">Null on a Unix socket.</param>
/// <param name="User">Null if the client has named none.</param>
/// <param name="Description">How the status names the client; null for its address.</param>
public readonly record struct LoginAttempt(IPAddress? Client, string? User = null, string? Description = null);
