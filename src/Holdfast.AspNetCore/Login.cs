namespace Holdfast.AspNetCore;

/// <summary>One login of a user, with all copies of its cookie.</summary>
public sealed class Login
{
    /// <summary>Names the login for <see cref="Logins.EndAsync"/>. It is no credential, so a page may show it.</summary>
    public required string Id { get; init; }

    /// <summary>When the user logged in. For a cookie that was taken over, its last renewal before that.</summary>
    public DateTimeOffset Started { get; init; }

    /// <summary>The last request or open Blazor tab, to about a minute.</summary>
    public DateTimeOffset LastUsed { get; init; }

    /// <summary>The header <c>User-Agent</c> of the login, or its first 256 characters. The client chooses this text.</summary>
    public string Browser { get; init; } = "";
}
