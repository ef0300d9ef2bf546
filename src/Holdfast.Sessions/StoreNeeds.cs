namespace Holdfast.Sessions;

/// <summary><see cref="IEntryStore.WhyUnsupported"/> for code that adapts to a store, and does not refuse.</summary>
internal static class StoreNeeds
{
    public static bool Supports(this IEntryStore store, SessionKey key, Need need) => store.WhyUnsupported(key, need) is null;

    /// <summary>For a need that is not about one key.</summary>
    public static bool Supports(this IEntryStore store, Need need) => store.Supports(default, need);
}
