using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Frameworks;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>The sample of requests of one processor, and its counts since the last collection. Nothing is allocated once the table has grown.</summary>
internal sealed class PrefixStripe(ulong seed)
{
    /// <summary>So many requests after a collection are all counted. The gaps between counted ones then double after each such number.</summary>
    public const int ExactRequests = 256;

    /// <summary>Further prefixes count as none until the next collection. A heavy one is nearly always among the first.</summary>
    public const int MaxPrefixes = 512;

    private const int MaxDoublings = 16;

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, Entry> _entries = [];
    private ulong _draws;
    private int _picked;
    private int _gap = 1;
    private int _left = 1;

    /// <summary>Returns for how many requests this one stands, or 0 to skip it.</summary>
    /// <remarks>It takes no lock, because threads seldom share a processor within these lines. A race miscounts one gap.</remarks>
    public int Pick() => --_left > 0 ? 0 : BeginGap();

    public void Add(ReadOnlySpan<byte> prefix, ulong witnesses, in PrefixTally tally)
    {
        var hash = KeyNames.Hash(prefix, seed);
        lock (_lock)
        {
            if (_entries.Count >= MaxPrefixes && !_entries.ContainsKey(hash))
            {
                prefix = [];
                hash = KeyNames.Hash(prefix, seed);
            }

            ref var entry = ref CollectionsMarshal.GetValueRefOrAddDefault(_entries, hash, out var exists);
            if (!exists)
            {
                prefix.CopyTo(entry.Text);
                entry.Length = prefix.Length;
            }

            entry.Witnesses |= witnesses;
            entry.Tally += tally;
        }
    }

    /// <summary>Returns the counts, and begins anew.</summary>
    public PrefixSample[] Collect()
    {
        Entry[] entries;
        lock (_lock)
        {
            entries = [.. _entries.Values];
            _entries.Clear();
            _picked = 0;
        }

        return Array.ConvertAll(entries, entry => new PrefixSample(
            PrefixRule.TextOf(entry.Text[..entry.Length]),
            entry.Witnesses,
            entry.Tally
        ));
    }

    /// <summary>Gaps are random, so that a client that reads and saves in turn does not have only its reads counted.</summary>
    private int BeginGap()
    {
        var ended = _gap;
        var longest = (2u << Math.Min(++_picked / ExactRequests, MaxDoublings)) - 1;
        _left = _gap = 1 + (int)(KeyNames.Mix(KeyNames.Mix(seed + ++_draws)) % longest);
        return ended;
    }

    private struct Entry
    {
        public PrefixBytes Text;
        public int Length;
        public ulong Witnesses;
        public PrefixTally Tally;
    }

    [InlineArray(PrefixRule.MaxBytes)]
    private struct PrefixBytes
    {
        private byte _first;
    }
}
