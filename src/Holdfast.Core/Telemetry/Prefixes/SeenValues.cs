using Holdfast.Frameworks;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>
/// Tells first saves from rewrites without a read of the storage. It remembers a checksum of the value that this instance has last read or
/// saved, for a sample of the keys.
/// </summary>
/// <remarks>
/// A sample of keys would usually miss a single key that is saved all the time. So a second table has the keys of the latest saves in the
/// sample of requests. A save of such a hot key has the weight of that sample, and any other save has the weight of the sample of keys.
/// <para>Threads share both tables without a lock. A race misjudges one save, as a collision does.</para>
/// </remarks>
/// <param name="seed">Keeps clients from knowing which keys are in the sample.</param>
internal sealed class SeenValues(ulong seed)
{
    /// <summary>The checksum of a larger value would delay the other clients of the thread. Such a value never counts as unchanged.</summary>
    public const int MaxValueBytes = 128 * 1024;

    /// <summary>They take 1 MiB.</summary>
    private const int SampledSlots = 65_536;

    private const int HotSlots = 1024;

    /// <summary>At this rate, a key keeps its slot for half an hour on average, even if each request has a new key.</summary>
    private const double MaxSampledPerSecond = 32;

    private const int MaxHalvings = 24;
    private const uint NoChecksum = 0;

    private readonly Seen[] _sampled = new Seen[SampledSlots];
    private readonly Seen[] _hot = new Seen[HotSlots];
    private volatile int _halvings;

    public ulong HashOf(ReadOnlySpan<byte> key) => KeyNames.Mix(KeyNames.Mix(seed ^ Checksum.Of(key)));

    public bool IsSampled(ulong hash) => hash <= ulong.MaxValue >> _halvings;

    public bool IsHot(ulong hash) => _hot[hash % HotSlots].Hash == hash;

    /// <summary>Halves the sample of keys until it gets few enough requests.</summary>
    public void Fit(double requestsPerSecond) =>
        _halvings = (int)Math.Clamp(Math.Ceiling(Math.Log2(requestsPerSecond / MaxSampledPerSecond)), 0, MaxHalvings);

    public void Forget(ulong hash)
    {
        _sampled[hash % SampledSlots].Forget(hash);
        _hot[hash % HotSlots].Forget(hash);
    }

    /// <summary>Remembers what the key has now. Returns the saves for which the access stands.</summary>
    public SaveKinds Note(in KeyPick pick, in KeyAccess access, long nowMs)
    {
        var hash = pick.Hash;
        if (!access.Exists)
        {
            Forget(hash);
            return default;
        }

        var (isSampled, isHot, isSave) = (IsSampled(hash), IsHot(hash), access.SavedBytes is not null);
        var before = isSampled ? _sampled[hash % SampledSlots] : _hot[hash % HotSlots];
        var isKnown = before.Hash == hash && before.ExpiresAtSeconds > nowMs / 1000;
        var checksum =
            access.Checksum is { } plain ? Math.Max(NoChecksum + 1, (uint)KeyNames.Mix(seed ^ plain))
            : isKnown && !isSave ? before.Checksum
            : NoChecksum;
        var expiresAtSeconds = access.ExpiresAtMs == 0 ? uint.MaxValue : uint.CreateSaturating((access.ExpiresAtMs / 1000) + 1);
        if (isSampled)
        {
            _sampled[hash % SampledSlots] = new(hash, checksum, expiresAtSeconds);
        }

        if (isHot || (isSave && pick.Weight > 0))
        {
            _hot[hash % HotSlots] = new(hash, checksum, expiresAtSeconds);
        }

        var weight =
            !isSave ? 0
            : isHot ? pick.Weight
            : isSampled ? 1L << _halvings
            : 0;
        return !(access.Existed ?? isKnown) ? new(First: weight)
            : isKnown && checksum != NoChecksum && checksum == before.Checksum ? new(Unchanged: weight)
            : new(Changed: weight);
    }

    private record struct Seen(ulong Hash, uint Checksum, uint ExpiresAtSeconds)
    {
        public void Forget(ulong hash)
        {
            if (Hash == hash)
            {
                ExpiresAtSeconds = 0;
            }
        }
    }
}
