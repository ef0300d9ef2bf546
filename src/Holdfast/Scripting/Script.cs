using Lua.Runtime;

namespace Holdfast.Scripting;

/// <summary>A compiled script.</summary>
/// <param name="Digest">The SHA-1 of its text, in small letters.</param>
/// <param name="IsReadOnly">Whether its first line says that it never writes; null if it has no such line.</param>
internal sealed record Script(string Digest, Prototype Code, int SourceBytes, bool? IsReadOnly)
{
#pragma warning disable CA5350 // Clients name a script by this digest.
    public static string DigestOf(ReadOnlySpan<byte> text) =>
        Convert.ToHexStringLower(System.Security.Cryptography.SHA1.HashData(text));
#pragma warning restore CA5350
}
