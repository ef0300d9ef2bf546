using System.Buffers;
using System.Text;
using Holdfast.Storage;
using Holdfast.Telemetry.Prefixes;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Telemetry;

/// <summary>How close the samples come to the truth, on a busy instance and behind a load balancer.</summary>
public sealed class PrefixSamplingTests(ITestOutputHelper output)
{
    private const string Wiki = "enwiki:MWSession:";

    private readonly FakeTimeProvider _time = new();
    private readonly Random _random = new(1);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_busy_instance_looks_at_few_requests_and_still_has_the_sums()
    {
        const int Pairs = 100_000;
        PrefixCounts counts = new([], _time, seed: 1);
        SessionKey[] keys = [.. Enumerable.Range(0, Pairs).Select(_ => NewKey())];
        var value = new byte[100];
        var wanted = 0;

        for (var second = 0; second < 3; second++)
        {
            wanted = keys.Sum(key =>
                (Use(counts, key, value, saves: false) ? 1 : 0) + (Use(counts, key, value, saves: true) ? 1 : 0)
            );
            Tick(counts);
        }

        var row = Assert.Single(counts.ReadRecent().Top, row => row.Prefix == Wiki);
        Assert.InRange(wanted, 1, Pairs / 5);
        Assert.InRange(row.Requests, 0.95 * 6 * Pairs, 1.05 * 6 * Pairs);
        Assert.InRange(row.Bytes, 0.85 * 300 * Pairs, 1.15 * 300 * Pairs);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void One_key_that_is_saved_all_the_time_is_found_among_many_new_ones(ulong seed)
    {
        PrefixCounts counts = new([], _time, seed);
        var (hot, value) = (NewKey(), new byte[100]);

        for (var second = 0; second < 119; second++)
        {
            for (var pair = 0; pair < 1000; pair++)
            {
                Use(counts, hot, value, saves: true);
                Use(counts, NewKey(), value, saves: true);
            }

            Tick(counts);
        }

        var row = Assert.Single(counts.ReadRecent().Top);
        Assert.InRange(row.RewriteShare!.Value, 0.45, 0.55);
        Assert.InRange(row.UnchangedShare!.Value, 0.45, 0.55);
    }

    /// <summary>Each page reads its session and saves it, and every second save changes it.</summary>
    /// <remarks>docs/internals/design/traffic.md has the results.</remarks>
    [Theory]
    [InlineData(1, 10, 0.86, 0.94)]
    [InlineData(8, 2, 0.08, 0.16)]
    [InlineData(8, 10, 0.55, 0.7)]
    [InlineData(8, 100, 0.9, 0.99)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Behind_a_load_balancer_the_shares_are_too_low_and_rise_with_the_rewrites(
        int instances,
        int saves,
        double least,
        double most
    )
    {
        const int SavesPerSecond = 600;
        PrefixCounts[] all = [.. Enumerable.Range(1, instances).Select(seed => new PrefixCounts([], _time, (ulong)seed))];
        var sessions = Enumerable.Range(0, 200).Select(_ => (Key: NewKey(), Saves: 0, Version: 0)).ToArray();

        for (var second = 0; second < 300; second++)
        {
            for (var page = 0; page < SavesPerSecond; page++)
            {
                ref var session = ref sessions[_random.Next(sessions.Length)];
                session = session.Saves == saves ? (NewKey(), 0, 0) : session;
                if (session.Saves++ > 0)
                {
                    Use(all[_random.Next(instances)], session.Key, BitConverter.GetBytes(session.Version), saves: false);
                }

                session.Version += _random.Next(2);
                Use(all[_random.Next(instances)], session.Key, BitConverter.GetBytes(session.Version), saves: true);
            }

            Tick(all);
        }

        var row = PrefixView.Of(
            Wiki,
            all.SelectMany(one => one.ReadTotals()).Aggregate(default(PrefixTally), (sum, one) => sum + one.Tally)
        );
        var truth = 1 - (1.0 / saves);
        output.WriteLine(
            $"{instances} instances, {saves} saves: rewrites {row.RewriteShare} of {truth}, unchanged {row.UnchangedShare}"
        );
        Assert.InRange(row.RewriteShare!.Value, least, most);
        Assert.InRange(row.UnchangedShare!.Value, truth / 20, truth / 2);
    }

    [Fact]
    public void A_save_after_the_expiry_is_a_first_one_and_pieces_do_not_change_a_value()
    {
        SeenValues seen = new(seed: 1);
        KeyPick pick = new(seen.HashOf("a"u8), Weight: 1, WantsValue: true);
        var bytes = Encoding.ASCII.GetBytes("a value of more than eight bytes");
        System.IO.Pipelines.Pipe pipe = new(new(minimumSegmentSize: 16));
        pipe.Writer.Write(bytes.AsSpan(0, 13));
        bytes.AsSpan(13).CopyTo(pipe.Writer.GetSpan(bytes.Length));
        pipe.Writer.Advance(bytes.Length - 13);
        pipe.Writer.Complete();
        Assert.True(pipe.Reader.TryRead(out var pieces) && !pieces.Buffer.IsSingleSegment);
        KeyAccess save = new(1, bytes.Length)
        {
            Exists = true,
            ExpiresAtMs = 5000,
            Checksum = Checksum.Of(bytes),
        };

        Assert.Equal(new(First: 1), seen.Note(pick, save, nowMs: 0));
        Assert.Equal(new(Unchanged: 1), seen.Note(pick, save with { Checksum = Checksum.OfPieces(pieces.Buffer) }, nowMs: 4999));
        Assert.Equal(new(First: 1), seen.Note(pick, save, nowMs: 6000));
    }

    [Fact]
    public void A_request_allocates_nothing_once_its_prefix_is_known()
    {
        PrefixStripe stripe = new(seed: 1);
        PrefixRule rule = new([]);
        SeenValues seen = new(seed: 1);
        var (key, value, room) = (NewKey().Utf8, new byte[100], new byte[PrefixRule.MaxBytes]);
        var least = long.MaxValue;

        for (var round = 0; round < 3; round++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            KeyPick pick = new(seen.HashOf(key.Span), stripe.Pick(), WantsValue: true);
            var kinds = seen.Note(pick, new(1, value.Length) { Exists = true, Checksum = Checksum.Of(value) }, nowMs: 0);
            stripe.Add(rule.PrefixOf(key.Span, room, out var witnesses), witnesses, new(1, 1, value.Length, kinds));
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        Assert.Equal(0, least);
    }

    private static bool Use(PrefixCounts counts, SessionKey key, byte[] value, bool saves)
    {
        var pick = counts.Pick(key, saves ? value.Length : 0, deletes: false);
        if (pick.IsWanted)
        {
            KeyAccess access = new(1, saves ? value.Length : null)
            {
                Exists = true,
                Checksum = pick.WantsValue ? Checksum.Of(value) : null,
            };
            counts.Count(key, pick, access, nowMs: 0);
        }

        return pick.IsWanted;
    }

    private SessionKey NewKey() => new(Encoding.ASCII.GetBytes(Wiki + PrefixRuleTests.IdOf(_random)));

    private void Tick(params PrefixCounts[] all)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        Array.ForEach(all, counts => counts.Collect());
    }
}
