using System.Security.Cryptography;
using System.Text;
using Holdfast.AspNetCore.Storage;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>The content of a cookie. Holdfast has only a hash of the secret, so not even the data and the key ring together give a cookie.</summary>
internal sealed class LoginKey(LoginAddress address, string secret)
{
    public LoginAddress Address => address;

    public CookieName Name => new(address, Hash(secret));

    /// <param name="owner">Null for a user without an id. That login has an index of its own.</param>
    public static LoginKey Of(string? owner, string secret) => new(new(owner ?? Hash(secret), Hash(secret)), secret);

    public static string NewSecret() => RandomNumberGenerator.GetHexString(64);

    public static LoginKey? Parse(string? text) =>
        text?.Split(' ') is [var owner, var id, var secret] ? new(new(owner, id), secret) : null;

    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 20);

    /// <summary>Parallel requests agree on the time, and so send the same new cookie. A thief cannot compute it, because cookies are encrypted.</summary>
    public LoginKey SuccessorAt(DateTimeOffset issued) =>
        new(address, Hash(FormattableString.Invariant($"{secret} {issued.ToUnixTimeMilliseconds()}")));

    public string Format() => $"{address.Owner} {address.Id} {secret}";
}
