namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>An error, a timeout, or a page without the login.</summary>
/// <param name="Ended">When the user saw it.</param>
/// <param name="Page">What the user saw.</param>
internal sealed record FailedPage(TimeSpan Ended, string Page);
