namespace Holdfast.AspNetCore.Storage;

/// <summary>Where a login is stored. Neither part is a credential.</summary>
/// <param name="Owner">A hash of the site, the scheme and the user id.</param>
/// <param name="Id">A hash of the login's first secret.</param>
internal readonly record struct LoginAddress(string Owner, string Id);

/// <summary>Names one cookie of a login, with all its copies. It is no credential either.</summary>
internal readonly record struct CookieName(LoginAddress Login, string SecretHash);
