using Holdfast.Frameworks;
using Holdfast.Move.Old;
using Holdfast.Options;
using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Move;

/// <summary>What the new store can hold. The check before a move and the copy both ask here.</summary>
/// <param name="WhyUnsupported">As <see cref="Capabilities.WhyUnsupported"/>.</param>
internal sealed record Intake(Func<SessionKey, Need, Limitation?> WhyUnsupported, int MostKeyBytes, int MostValueBytes)
{
    /// <summary>Tiny pages lower this number, so that tests need few items.</summary>
    private const int MaxWholeItems = 1024;

    /// <summary>An estimate from a sample is trusted only so many times below the limit.</summary>
    private const int EstimateMargin = 16;

    public static Intake Of(LimitsOptions limits, RedisOptions redis, Func<SessionKey, Need, Limitation?> whyUnsupported) =>
        new(whyUnsupported, limits.MaxKeyBytes, redis.MaxValueBytes)
        {
            Redis = redis,
            DatabaseCount = redis.DatabaseCount,
            Pages =
                whyUnsupported(default, Need.LargeCollections) is not null ? null
                : redis.PageBytes > 0 ? PageLimits.Of(redis.PageBytes)
                : PageLimits.Default,
            MostCollectionBytes = redis.PageBytes > 0 ? new RedisOptions().MaxCollectionBytes : redis.MaxValueBytes,
        };

    /// <summary>Has the sessions that the operator has named.</summary>
    public SessionRecognizer Recognizer { get; init; } = SessionRecognizer.Default;

    /// <summary>Null for a store that keeps each collection in one entry.</summary>
    public PageLimits? Pages { get; init; }

    /// <summary>Applies only with <see cref="Pages"/>. An explicit limit only stops growth, because forwarding knows no exact size.</summary>
    public long MostCollectionBytes { get; init; }

    /// <summary>Returns why this instance may not write new pages now, or null. The check before a move runs without an instance.</summary>
    public Func<Limitation?> WhyNoNewPages { get; private init; } = static () => null;

    private RedisOptions Redis { get; init; } = null!;

    /// <summary>The put that copies a value into the new store, unless that has the key already.</summary>
    public Change PutOf(SessionKey key, EntryKind kind, ReadOnlyMemory<byte> bytes, long endsAtMs)
    {
        var value = Recognizer.MayBeSession(key) ? ValueView.Of(kind, bytes) : ValueView.Unknown;
        return new(ChangeKind.Put, key, Condition.Absent)
        {
            EntryKind = kind,
            Value = new(bytes),
            EndsAtMs = endsAtMs,
            IsSession = Recognizer.Recognize(key, value) is not null,
            NeedsSecret = Recognizer.RulesOutSession(key, value),
        };
    }

    /// <summary>The same for a running instance.</summary>
    /// <param name="store">As clients see it.</param>
    public Intake Into(IEntryStore store) => this with { WhyNoNewPages = () => PagePolicy.WhyNoNewPagesIn(store, Redis) };

    /// <summary>Larger collections are forwarded item by item, and copied in parts. An entry of .NET's cache never is.</summary>
    public WholeLimit Whole =>
        Pages is null ? WholeLimit.None : new(Math.Clamp(Pages.LeafBytes, DistributedCacheText.Fields, MaxWholeItems));

    /// <summary>For a reader that can use only whole values.</summary>
    public WholeLimit WholeIfPossible => Whole with { Bytes = MostValueBytes };

    /// <summary><c>redis.databases</c>.</summary>
    public int DatabaseCount { get; init; } = Databases.Count;

    /// <summary>Whether <c>listing.key_file</c> has an effect on the store. One that lacks messages then gets them too.</summary>
    public bool CanList => WhyUnsupported(Databases.KeyOf(0, default), Need.WholeDatabase) is null;

    /// <summary>Returns why no key of a database can be taken, or null.</summary>
    public string? FindObstacle(int database)
    {
        if (database >= DatabaseCount)
        {
            return database < Databases.MaxCount
                ? $"Holdfast has the databases 0 to {DatabaseCount - 1}, unless you raise redis.databases"
                : $"Holdfast can have only the databases 0 to {Databases.MaxCount - 1}";
        }

        return database == 0 ? null : Explain(Databases.KeyOf(database, default), Need.Key, "this database");
    }

    public bool TakesInParts(OldEntry entry) => entry.IsLarge && Pages is not null && entry.Bytes <= MostCollectionBytes;

    /// <summary>Replaces the estimated size of a large collection by the exact one, if the limit may be near.</summary>
    public async ValueTask<OldEntry> MeasureAsync(OldStore old, SessionKey key, OldEntry entry, bool needsFence) =>
        entry.IsLarge && Pages is not null && entry.Bytes > MostCollectionBytes / EstimateMargin
            ? entry with
            {
                Bytes = await new OldCollection(old, key, entry, needsFence).MeasureAsync(MostCollectionBytes),
            }
            : entry;

    /// <exception cref="StoreFailedException">A collection that needs pages must wait.</exception>
    public void DemandPages()
    {
        if (WhyNoNewPages() is { } reason)
        {
            throw new StoreFailedException(
                $"a large collection cannot be copied, because {reason.Cause}. {reason.Remedy.TrimEnd('.')}"
            );
        }
    }

    /// <summary>Returns why an entry cannot be taken, or null. The text has nothing of the key or the value.</summary>
    public string? FindObstacle(SessionKey key, OldEntry entry)
    {
        if (OldContent.KindOf(entry.Type) is null)
        {
            return $"Holdfast lacks the type {entry.Type}";
        }

        if (entry.Content is null && !TakesInParts(entry))
        {
            return entry.IsLarge && Pages is not null && MostCollectionBytes > MostValueBytes
                ? $"a collection may have at most {MostCollectionBytes} bytes"
                : $"the value is larger than limits.max_value_bytes ({MostValueBytes})";
        }

        if (Databases.NameOf(key).Length > MostKeyBytes)
        {
            return $"the key is longer than limits.max_key_bytes ({MostKeyBytes})";
        }

        return (entry.Content?.Kind == Storage.EntryKind.Bytes ? null : Explain(key, Need.Collections, $"the type {entry.Type}"))
            ?? Explain(key, Need.Key, "this key");
    }

    /// <summary>Without the last full stop, which the reports add.</summary>
    private string? Explain(SessionKey key, Need need, string asked) => WhyUnsupported(key, need)?.Explain(asked).TrimEnd('.');
}
