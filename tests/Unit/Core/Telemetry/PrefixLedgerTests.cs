using Holdfast.Telemetry.Prefixes;
using Xunit;

namespace Holdfast.Tests.Telemetry;

/// <summary>Which prefixes get a row and series, among more than there is room for.</summary>
public sealed class PrefixLedgerTests
{
    private readonly PrefixLedger _ledger = new();
    private readonly Dictionary<string, PrefixTally> _lastShown = [];
    private TimeSpan _now;

    [Fact]
    public void A_prefix_that_becomes_heavy_later_gets_its_row_and_no_sum_ever_falls()
    {
        PrefixSample[] usual = [.. Enumerable.Range(0, 900).Select(wiki => Sample($"wiki{wiki}:", wiki < 40 ? 100 : 1))];
        Run(120, usual);
        Assert.Equal(HeavyPrefixes.MaxListed, _ledger.Heavy.Listed.Count);
        Assert.DoesNotContain("wiki899:", _ledger.Heavy.Listed);

        Run(60, [.. usual, Sample("wiki899:", requests: 1, bytes: 1_000_000)]);
        var top = _ledger.ReadRecent(_now).Top;

        Assert.Equal(("wiki899:", null, PrefixReport.MaxPrefixes + 1), (top[0].Prefix, top[^1].Prefix, top.Count));
        Assert.Equal(51 * (usual.Sum(sample => sample.Tally.Requests) + 1), top.Sum(row => row.Requests));

        Run(600, usual);
        Assert.DoesNotContain("wiki899:", _ledger.Heavy.Listed);
        Run(5, [.. usual, Sample("wiki899:", requests: 1, bytes: 1_000_000)]);
        Assert.Contains("wiki899:", _ledger.Heavy.Listed);
        Assert.Equal(HeavyPrefixes.MaxListed + 2, _lastShown.Count); // similar prefixes have not taken turns
    }

    [Fact]
    public void Prefixes_without_a_row_count_by_their_kind_and_show_no_first_part()
    {
        var fewIds = Sample("alice:MWSession:", requests: 50) with { Witnesses = 0b11111 };
        var smallWikis = Enumerable.Range(0, 900).Select(wiki => Sample($"wiki{wiki}:echo:seen:", 1));

        Run(120, [Sample("enwiki:MWSession:", 1000), fewIds, .. smallWikis]);

        Assert.Equal(
            [("enwiki:MWSession:", 51_000L), ("*:echo:seen:", 45_900L), ("*:MWSession:", 2_550L)],
            _ledger.ReadRecent(_now).Top.Select(row => (row.Prefix, row.Requests))
        );
    }

    [Fact]
    public void A_client_that_invents_prefixes_cannot_make_anything_grow()
    {
        for (var round = 0; round < HeavyPrefixes.MaxEverListed + 100; round++)
        {
            _now += TimeSpan.FromMinutes(1);
            Run(1, Sample($"heavy{round}:", 1000));
        }

        Run(1, [.. Enumerable.Range(0, 5000).Select(one => Sample($"light{one}:", 1))]);

        Assert.Equal(HeavyPrefixes.MaxEverListed + 1, _lastShown.Count);
        Assert.InRange(_ledger.Heavy.Candidates, 1, HeavyPrefixes.MaxCandidates + HeavyPrefixes.MaxListed);
    }

    [Fact]
    public void A_processor_counts_the_prefixes_beyond_its_room_as_none()
    {
        PrefixStripe stripe = new(seed: 1);
        for (var one = 0; one < 5000; one++)
        {
            stripe.Add(BitConverter.GetBytes(one), witnesses: 0, new(1, 0, 0));
        }

        var samples = stripe.Collect();

        Assert.Equal((PrefixStripe.MaxPrefixes + 1, 5000), (samples.Length, samples.Sum(sample => sample.Tally.Requests)));
        Assert.Empty(stripe.Collect());
    }

    [Fact]
    public void After_a_quiet_minute_the_report_is_empty_and_the_series_stay()
    {
        Run(1, Sample("sess:", 5));
        Run(60);

        Assert.Empty(_ledger.ReadRecent(_now).Top);
        Assert.Equal([("sess:", 5L), ("other", 0L)], _ledger.ReadTotals().Select(row => (row.Name, row.Tally.Requests)));
    }

    private static PrefixSample Sample(string prefix, long requests, long? bytes = null) =>
        new(prefix, PrefixRule.Proven, new(requests, requests, bytes ?? 100 * requests));

    private void Run(int seconds, params PrefixSample[] eachSecond)
    {
        for (var second = 0; second < seconds; second++)
        {
            _ledger.Add(eachSecond, _now += TimeSpan.FromSeconds(1));
            var totals = _ledger.ReadTotals();
            Assert.InRange(totals.Count, 1, HeavyPrefixes.MaxListed + 1);
            foreach (var (name, tally) in totals)
            {
                var before = _lastShown.GetValueOrDefault(name);
                Assert.True(tally.Requests >= before.Requests && tally.Bytes >= before.Bytes, name);
                _lastShown[name] = tally;
            }
        }
    }
}
