namespace Holdfast.Storage;

/// <summary>Short forms of <see cref="Capabilities.WhyUnsupported"/>.</summary>
public static class StoreNeeds
{
    public static Limitation? WhyUnsupported(this IEntryStore store, SessionKey key, Need need) =>
        store.Capabilities.WhyUnsupported(key, need);

    public static bool Supports(this IEntryStore store, SessionKey key, Need need) => store.WhyUnsupported(key, need) is null;

    /// <summary>For a need that is not about one key.</summary>
    public static bool Supports(this IEntryStore store, Need need) => store.Supports(default, need);
}
