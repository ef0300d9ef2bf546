using Holdfast.Frameworks;
using Holdfast.Storage;

namespace Holdfast.Observing;

/// <summary>A page has found its session. A proxy carries this fact from one instance to the next.</summary>
/// <param name="KeyHash">The same on every instance.</param>
/// <param name="AtMs">By the store's clock. The read was not later than this.</param>
public sealed record SessionLoad(ulong KeyHash, long AtMs);

/// <summary>What a connection has done lately. In PHP, a connection serves one page at a time, so this is what that page has done.</summary>
public sealed class ConnectionNotes
{
    /// <summary>The session that it has found last. Null if it has since missed or deleted that session.</summary>
    public SessionLoad? Load { get; set; }

    /// <summary>The stamp of the session that it has found last; null for a guest's. A delete keeps it.</summary>
    public OwnerStamp? LoadedOwners { get; set; }

    /// <summary>Belongs to the <see cref="IUserObserver"/>.</summary>
    public object? OfObserver { get; set; }

    /// <summary>Returns null unless <see cref="Load"/> is about this key.</summary>
    public long? LoadedAtMs(in SessionKey key) => Load is { } load && load.KeyHash == HashOf(key) ? load.AtMs : null;

    public void NoteLoaded(in SessionKey key, long nowMs) => Load = new(HashOf(key), nowMs);

    public void Forget(in SessionKey key) => Load = LoadedAtMs(key) is null ? Load : null;

    private static ulong HashOf(in SessionKey key) => KeyNames.Hash(key.Utf8.Span, seed: 0);
}
