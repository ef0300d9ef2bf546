using System.Security.Cryptography;
using System.Text;
using Holdfast.AspNetCore.Storage;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>The content of a cookie. Holdfast has only a hash of the secret, so not even the data and the key ring together give a cookie.</summary>
internal sealed class LoginKey(LoginAddress address, string secret)
{
    public LoginAddress Address => address;

    /// <summary>True for a login that 0.6 has begun. It keeps the form of its cookie.</summary>
    public bool IsOfFirstRelease { get; private init; }

    public CookieName Name => new(address, Hash(secret));

    /// <param name="owner">Null for a user without an id. That login has an index of its own.</param>
    public static LoginKey Of(string? owner, string secret) => new(new(owner ?? Hash(secret), Hash(secret)), secret);

    public static string NewSecret() => RandomNumberGenerator.GetHexString(64);

    public static LoginKey? Parse(string? text, bool isOfFirstRelease) =>
        text?.Split(' ') is [var owner, var id, var secret]
            ? new(new(owner, id), secret) { IsOfFirstRelease = isOfFirstRelease }
            : null;

    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 20);

    /// <summary>Two requests never get the same one, because one of them may be a thief's.</summary>
    public LoginKey WithNewSecret() => new(address, NewSecret()) { IsOfFirstRelease = IsOfFirstRelease };

    public string Format() => $"{address.Owner} {address.Id} {secret}";
}
