using System.Numerics;
using System.Security.Cryptography;
using Holdfast.Storage;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>Counts served requests and saved bytes by the prefix of their keys. Thread-safe.</summary>
/// <remarks>
/// To find the prefix of every key would slow a pipelined read down. So most requests of a busy instance only pass
/// <see cref="Pick"/>, which hashes the key and takes no lock. The others count on their own processor, as the writers do.
/// </remarks>
public sealed class PrefixCounts
{
    /// <summary>Each save of this size is counted, because a few of them can be most of the bytes.</summary>
    private const int LargeSaveBytes = 16 * 1024;

    private static readonly int s_stripes = (int)
        BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(Environment.ProcessorCount, 1, 16));

    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly PrefixRule _rule;
    private readonly SeenValues _seen;
    private readonly PrefixStripe[] _stripes;
    private readonly PrefixLedger _ledger = new();

    /// <summary>Guards the ledger. No request takes it.</summary>
    private readonly Lock _collecting = new();

    /// <param name="named"><c>sessions.key_prefixes</c>.</param>
    /// <param name="seed">Of the samples; null for a random one.</param>
    public PrefixCounts(IEnumerable<string> named, TimeProvider time, ulong? seed = null)
    {
        var chosen = seed ?? BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        (_time, _started, _rule, _seen) = (time, time.GetTimestamp(), new(named), new(chosen));
        _stripes = [.. Enumerable.Range(0, s_stripes).Select(_ => new PrefixStripe(chosen))];
    }

    private PrefixStripe Stripe => _stripes[Thread.GetCurrentProcessorId() & (s_stripes - 1)];

    /// <summary>Call this once for each key of a served transaction, and then <see cref="Count"/> if the result is wanted.</summary>
    public KeyPick Pick(in SessionKey key, long savedBytes, bool deletes)
    {
        var hash = _seen.HashOf(key.Utf8.Span);
        if (deletes)
        {
            _seen.Forget(hash);
        }

        var weight = savedBytes >= LargeSaveBytes ? 1 : Stripe.Pick();
        return new(hash, weight, WantsValue: _seen.IsSampled(hash) || (weight > 0 && _seen.IsHot(hash)));
    }

    /// <param name="nowMs">By the clock of the store.</param>
    public void Count(in SessionKey key, in KeyPick pick, in KeyAccess access, long nowMs)
    {
        long weight = pick.Weight;
        PrefixTally tally = new(
            weight * access.Requests,
            access.SavedBytes is null ? 0 : weight,
            weight * (access.SavedBytes ?? 0),
            _seen.Note(pick, access, nowMs)
        );
        if (tally != default)
        {
            Span<byte> room = stackalloc byte[PrefixRule.MaxBytes];
            Stripe.Add(_rule.PrefixOf(Databases.NameOf(key).Span, room, out var witnesses), witnesses, tally);
        }
    }

    /// <summary>Moves the counts of the processors into the ledger. Call this every second.</summary>
    public void Collect() => Read(static (_, _) => true);

    public PrefixReport ReadRecent() => Read(static (ledger, now) => ledger.ReadRecent(now));

    public List<(string Name, PrefixTally Tally)> ReadTotals() => Read(static (ledger, _) => ledger.ReadTotals());

    private T Read<T>(Func<PrefixLedger, TimeSpan, T> read)
    {
        lock (_collecting)
        {
            var now = _time.GetElapsedTime(_started);
            _ledger.Add([.. _stripes.SelectMany(stripe => stripe.Collect())], now);
            _seen.Fit(_ledger.Heavy.RequestsPerSecond);
            return read(_ledger, now);
        }
    }
}
