using Holdfast.Sessions;

namespace Holdfast.Operations.Waiting;

/// <summary>A command that may change keys.</summary>
internal interface IKeyWriter
{
    /// <summary>The keys that it names. Another thread may ask while it runs.</summary>
    IEnumerable<SessionKey> NamedKeys();
}
