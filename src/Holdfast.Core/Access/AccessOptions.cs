namespace Holdfast.Access;

/// <summary>The settings that decide who may use the sessions.</summary>
/// <param name="File"><c>access.file</c>; null for none.</param>
/// <param name="Password"><c>redis.password</c>; null for none.</param>
/// <param name="NeedsCertificate">Whether <c>tls.client_ca</c> is set.</param>
public readonly record struct AccessOptions(string? File, string? Password, bool NeedsCertificate)
{
    /// <summary>The file whose text <see cref="Password"/> is; null if the setting gives the password itself.</summary>
    public string? PasswordPath { get; init; }

    /// <summary>The users of a <c>redis.conf</c>; null for none.</summary>
    public RedisUsers? Users { get; init; }

    public override string ToString() => nameof(AccessOptions); // without the password
}
