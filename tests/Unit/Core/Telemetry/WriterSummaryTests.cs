using System.Net;
using Holdfast.Admin;
using Holdfast.Cli;
using Holdfast.Telemetry.Writers;
using Microsoft.Extensions.Time.Testing;
using Spectre.Console;
using Xunit;

namespace Holdfast.Tests.Telemetry;

/// <summary>How writers are summed up and shown.</summary>
public sealed class WriterSummaryTests
{
    private static readonly WriteTally s_one = WriteTally.One(bytes: 10, isNew: true);
    private static readonly Writer s_flood = new("shop", Via.Redis, IPAddress.Parse("192.0.2.1"));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Among_any_number_of_writers_the_memory_is_bounded_and_each_count_is_nearly_whole(int seed)
    {
        Random random = new(seed);
        HeavyWriters summary = new();
        Dictionary<Writer, long> made = [];
        for (var index = 0; index < 100_000; index++)
        {
            // The flood begins when the summary is full of writers that have a lead.
            var isFlood = index > 50_000 && random.Next(20) == 0;
            var writer = isFlood ? s_flood : At(random.Next(index < 20_000 ? 100 : 50_000), $"caller{random.Next(2) * index}");
            var writes = random.Next(1, 4);
            summary.Add(writer, new(writes, Bytes: 10 * writes, 0, 0));
            made[writer] = made.GetValueOrDefault(writer) + writes;
        }

        var (kept, all) = (summary.All.ToDictionary(), made.Values.Sum());
        Assert.InRange(kept.Count, 1, HeavyWriters.Capacity + HeavyWriters.MaxRests + 1);
        Assert.Equal((all, 10 * all), (kept.Values.Sum(sum => sum.Writes), kept.Values.Sum(sum => sum.Bytes)));
        Assert.All(made, one =>
            Assert.InRange(kept.GetValueOrDefault(one.Key).Writes, one.Value - (all / HeavyWriters.Capacity), one.Value)
        );
        Assert.Equal("192.0.2.1", WriterReport.Of(kept, TimeSpan.Zero).Top[0].Client);
    }

    [Fact]
    public void A_flood_from_many_addresses_is_counted_for_its_caller()
    {
        WriterWindow window = new();
        for (var index = 0; index < 10_000; index++)
        {
            window.Add(index % 10 == 0 ? s_flood : At(index, "crawler"), s_one, TimeSpan.Zero);
        }

        var top = WriterReport.Of(window.Read(TimeSpan.Zero), TimeSpan.Zero).Top;

        Assert.Equal(9_000, top.Where(row => row.Caller == "crawler").Sum(row => row.Writes));
        Assert.Contains(top, row => row is { Caller: "crawler", Client: null, Via: "http", Writes: > 8_900 });
    }

    [Fact]
    public void The_report_has_few_rows_and_all_writes()
    {
        var counted = Enumerable.Range(1, 100).Select(index => KeyValuePair.Create(At(index, $"caller{index}"), s_one));

        var top = WriterReport.Of(counted, TimeSpan.Zero).Top;

        Assert.Equal(WriterReport.MaxAddresses + WriterReport.MaxRests + 1, top.Count);
        Assert.Equal(new(null, null, null, Writes: 87, Bytes: 870, NewKeys: 87, UnknownKeys: 0), top[^1]);
    }

    [Theory]
    [InlineData(25, 25, 26)]
    [InlineData(59, 59, 60)]
    [InlineData(60, 50, 51)]
    [InlineData(605, 55, 56)]
    public void The_window_has_the_writes_of_the_time_that_it_names(int now, int length, int writes)
    {
        WriterWindow window = new();
        for (var second = 0; second <= now; second++)
        {
            window.Add(s_flood, s_one, TimeSpan.FromSeconds(second));
        }

        Assert.Equal(TimeSpan.FromSeconds(length), WriterWindow.LengthAt(TimeSpan.FromSeconds(now)));
        Assert.Equal(writes, window.Read(TimeSpan.FromSeconds(now)).Sum(row => row.Value.Writes));
        Assert.Empty(window.Read(TimeSpan.FromSeconds(now + 60)));
    }

    [Fact]
    public void Once_the_tables_have_grown_a_write_allocates_nothing()
    {
        WriterWindow window = new();
        Writer[] writers = [.. Enumerable.Range(0, 1_000).Select(index => index % 2 == 0 ? s_flood : At(index, "wiki"))];
        void WriteForAMinute(int minute)
        {
            for (var index = 0; index < 60_000; index++)
            {
                window.Add(writers[index % writers.Length], s_one, TimeSpan.FromMilliseconds((60_000 * minute) + index));
            }
        }

        WriteForAMinute(0);
        var before = GC.GetAllocatedBytesForCurrentThread();
        WriteForAMinute(1);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000); // the compiler may still work on this thread
    }

    [Fact]
    public void All_threads_and_both_forms_of_an_IPv4_address_add_up_to_one_row()
    {
        RecentWriters writers = new(new FakeTimeProvider());
        Writer[] forms = [s_flood, s_flood with { Address = s_flood.Address!.MapToIPv6() }];

        Parallel.For(0, 40_000, index => writers.Count(forms[index % 2], s_one));

        Assert.Equal(new("shop", "192.0.2.1", "redis", 40_000, 400_000, 40_000, 0), Assert.Single(writers.Read().Top));
    }

    [Fact]
    public void The_terminal_shows_names_as_text_and_tells_unknown_new_keys_from_none()
    {
        WriterView[] rows =
        [
            new("[red]a\u001b[2J", "::1", "redis", 5_000, 2_048, NewKeys: 0, UnknownKeys: 5_000),
            new("b", "192.0.2.1", "http", 3_000, 1, NewKeys: 7, UnknownKeys: 1),
            new(null, null, null, 2_000, 1, NewKeys: 0, UnknownKeys: 0),
        ];
        using StringWriter text = new();
        var console = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(text), Ansi = AnsiSupport.No });
        console.Profile.Width = 200;

        ReportWriter.Write(console, new Report().AddWriters(new(54.6, rows, ["[a hint]"])));

        Assert.Contains("Most writes in the last 55 s", text.ToString(), StringComparison.Ordinal);
        Assert.Matches(@"\[red]a\?\[2J +::1 +redis +5,000 +50 % +2\.0 KiB +\? ", text.ToString());
        Assert.Matches(@"(?s) 7\+ .* - +others +- +2,000 +20 % +1 bytes +0 .*\[a hint]", text.ToString());
        Assert.Empty(new Report().AddWriters(new(60, [], [])).Parts);
    }

    private static Writer At(int address, string caller) => new(caller, Via.Http, new IPAddress(address));
}
