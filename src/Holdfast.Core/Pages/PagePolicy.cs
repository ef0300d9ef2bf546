using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Pages;

/// <summary>Decides which collections lie in pages, and how large one may grow. Thread-safe.</summary>
public sealed class PagePolicy(RedisOptions options, IEntryStore store, Limits limits)
{
    private static readonly Limitation s_noPages = new(
        "this storage keeps a collection in one entry",
        "Raise that setting, or choose a storage with large collections (docs/connect/redis.md#large-collections)."
    );
    private static readonly Limitation s_turnedOff = new(
        "redis.page_bytes is 0",
        "Shorten the collection, or remove redis.page_bytes to allow large collections."
    );

    public PageLimits Limits { get; } = options.PageBytes > 0 ? PageLimits.Of(options.PageBytes) : PageLimits.Default;

    public PageCache Cache { get; } = new();

    private Limitation? WhyNoNewPages => WhyNoNewPagesIn(store, options);

    /// <summary>Returns why an instance may not write new pages, or null.</summary>
    public static Limitation? WhyNoNewPagesIn(IEntryStore store, RedisOptions options) =>
        store.Capabilities.PageOwners is null ? s_noPages
        : options.PageBytes == 0 ? s_turnedOff
        : null;

    /// <summary>Whether the next write of a value stores it in pages.</summary>
    public bool WantsPages(EntryValue? value) =>
        value switch
        {
            PagedCollection when options.PageBytes == 0 => value.TotalSize > limits.CommandValueBytes.Most,
            PagedCollection => !Limits.IsSmall(value.TotalSize),
            CollectionValue packed => Limits.IsLarge(packed.Count, packed.Size)
                && packed.Kind != EntryKind.Bytes
                && WhyNoNewPages is null,
            _ => false,
        };

    /// <exception cref="OperationException">The value is too large to be stored.</exception>
    public void CheckSize(EntryValue value)
    {
        var limit = limits.CommandValueBytes;
        if (
            value.TotalSize <= limit.Most
            || (value.TotalSize <= options.MaxCollectionBytes && (WantsPages(value) || NeedsNoPages(value)))
            || !value.MayHaveGrown
        )
        {
            return;
        }

        limit.CountRefusal();
        if (value.Kind == EntryKind.Bytes || options.MaxCollectionBytes == limit.Most)
        {
            throw OperationException.TooLong("value", limit, Outcome.ValueTooLarge);
        }

        var (cause, remedy) =
            value is not PagedCollection && WhyNoNewPages is { } reason
                ? ($"the value is longer than {limit.Setting} ({limit.Most}), and {reason.Cause}", reason.Remedy)
                : ($"a collection may have at most {options.MaxCollectionBytes} bytes", "Let the application remove old items.");
        throw new OperationException(cause, Outcome.ValueTooLarge, new(RefusalKind.Limit, cause, remedy));
    }

    private bool NeedsNoPages(EntryValue value) =>
        value.Edited is not null
        || (value.Kind != EntryKind.Bytes && options.PageBytes > 0 && store.Traits.TakesLargeCollectionsWhole);
}
