namespace Holdfast.AspNetCore.Storage;

/// <summary>Where a login is stored. Neither part is a credential.</summary>
/// <param name="Owner">A hash of the site, the scheme and the user id.</param>
/// <param name="Id">A hash of the login's first secret.</param>
internal readonly record struct LoginAddress(string Owner, string Id);
