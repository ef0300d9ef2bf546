namespace Holdfast.Access;

/// <summary>Who uses a password or a port, so that the operator knows when to remove it.</summary>
/// <param name="Name">Such as "password line 2".</param>
/// <param name="Connections">Those that are open now.</param>
/// <param name="LastUsed">The last login with the password, or the last connect to the port; null for none since the start.</param>
/// <param name="LastClient">The address of that client.</param>
public sealed record Usage(string Name, int Connections, DateTimeOffset? LastUsed, string? LastClient);
