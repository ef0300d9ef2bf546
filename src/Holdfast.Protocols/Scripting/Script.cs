using Lua.Runtime;

namespace Holdfast.Protocols.Scripting;

/// <summary>A compiled script.</summary>
/// <param name="Digest">The SHA-1 of its text, in small letters.</param>
/// <param name="IsReadOnly">Whether its first line says that it never writes; null if it has no such line.</param>
public sealed record Script(string Digest, Prototype Code, int SourceBytes, bool? IsReadOnly)
{
    /// <summary>Null unless it only releases a lock.</summary>
    public LockRelease? Release { get; init; }
}
