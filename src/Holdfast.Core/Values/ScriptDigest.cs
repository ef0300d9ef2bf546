namespace Holdfast.Values;

/// <summary>The name of a script: the SHA-1 of its text, in small letters.</summary>
public static class ScriptDigest
{
#pragma warning disable CA5350 // Clients name a script by this digest.
    public static string Of(ReadOnlySpan<byte> text) =>
        Convert.ToHexStringLower(System.Security.Cryptography.SHA1.HashData(text));
#pragma warning restore CA5350
}
