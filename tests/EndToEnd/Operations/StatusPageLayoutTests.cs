using System.Text.Json;
using Holdfast.Access;
using Holdfast.Admin;
using Holdfast.Telemetry.Prefixes;
using Holdfast.Telemetry.Writers;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>The status page in a real browser, with answers that the test gives.</summary>
public sealed class StatusPageLayoutTests
{
    private const string Browser = "/usr/bin/chromium";

    /// <summary>Replaces <c>fetch</c>, and later notes where the curves lie.</summary>
    private const string Answers = """
        <script>
          const at = new Date().toISOString();
          const answers = {
            'admin/history/recent': Array(10).fill({ at, seconds: 2, requests: 4321000, errors: 0, p99: 12345.6, hosts: {},
              users: { inUse: 1234, logins: 3, logouts: 2, misses: { expired: 1, deleted: 0, flushed: 7, unknown: 4 } } }),
            'admin/events': [{ at, level: 'Warning', text: '<b>an event</b>', count: 1 }],
            'admin/tables': TABLES,
            'admin/status': {
              health: 'healthy', summary: 'Well.', sessions: { summary: '3 sessions' },
              users: { loss: { cause: 'flush', summary: '<b>lost', since: at, isActive: true }, flushes: [{ summary: '<b>flushed' }] },
              warnings: Array.from({ length: 6 }, (_, n) => `<b>warning ${n}`),
              hosts: [{ address: 'db1', state: 'Primary' }, { address: 'db2', state: 'Standby' }],
              refusals: Array.from({ length: 15 }, (_, n) => (
                { cause: `<b>cause ${n}`, remedy: `<b>remedy ${n % 3}`, count: 2, last: at, lastClient: '192.0.2.1' })),
              instance: { machine: 'app1', listeners: ['http://app1/', 'redis://app1:6379'], version: '1', started: at, isInUse: true },
              instances: [{ machine: '<b>app2</b>', address: '<b>app2:8089</b>', state: 'Serving', version: '1', started: at }],
              move: { summary: '<b>copying</b>', done: 25, total: 100 },
            },
          };
          window.fetch = async path => ({ ok: true, json: async () => answers[path] });
          setTimeout(() => {
            const box = selector => document.querySelector(selector).getBoundingClientRect();
            document.body.dataset.zerosAtBottom = Math.abs(box('#curves svg').bottom - box('path.Error').top) < 4;
            document.body.dataset.fitsScreen = box('#users').bottom < 700 && ['#instances', '#storage', '#curves'].every(
              id => box(id).top >= box('#users').bottom && box(id).bottom <= Math.min(box('#warnings').top, box('#refusals').top));
            document.body.dataset.fillsGraph = box('#users path').width > box('#users svg').width / 2;
            document.body.style.width = '296px'; // a small phone: the browser's window cannot be so narrow
            document.body.dataset.fitsPhone = document.body.scrollWidth <= document.body.clientWidth;
            document.querySelector('#refusals summary').click(); // it must stay open through the next refresh
          }, 1000);
        </script>
        """;

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Zeros_lie_at_the_bottom_a_move_has_a_bar_and_text_stays_text()
    {
        string page = await ShowAsync(width: 900);

        Assert.Contains("data-zeros-at-bottom=\"true\"", page, StringComparison.Ordinal);
        Assert.Matches("""Move</h2><p[^>]*>&lt;b&gt;copying&lt;/b&gt;</p><progress[^>]* max="100" value="25""", page);
        Assert.Matches("Instances</h2>.*&lt;b&gt;app2", page);
        Assert.Matches(
            @"last 55 s</h2>.*>&lt;b&gt;shop.*>3,000<.*>75 %<.*>3\.0 MiB<.*>7\+<.*>others<.*>\?<.*&lt;b&gt;a hint",
            page
        );
        Assert.Matches(
            @"by prefix in the last 55 s</h2>.*>&lt;b&gt;enwiki:<.*>9,000<.*>2\.0 MiB<.*>50 %<.*>25 %<.*>others<.*>-<",
            page
        );
        Assert.Matches("Passwords and ports</h2>.*>&lt;b&gt;line 1 .*>connections: 2<", page);
        Assert.Contains("&lt;b&gt;an event&lt;/b&gt;", page, StringComparison.Ordinal);
        Assert.Contains("<title>healthy – Holdfast on app1</title>", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1280)]
    [InlineData(500)]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Warnings_and_grouped_refusals_leave_the_first_screen_to_the_state(int width)
    {
        string page = await ShowAsync(width);

        Assert.Contains("data-fits-screen=\"true\"", page, StringComparison.Ordinal);
        Assert.Contains("at http://app1/ and redis://app1:6379", page, StringComparison.Ordinal);
        Assert.Contains("Refused requests: 30,", page, StringComparison.Ordinal);
        Assert.Matches("(?s)&lt;b&gt;warning 0.*More warnings: 5.*Storage</h2>.*&lt;b&gt;warning 1.*warning 5", page);
        Assert.Equal(3, page.AsSpan(page.IndexOf("id=\"refusals\"", StringComparison.Ordinal)).Count("<details"));
        Assert.Matches(
            @"open=""""><summary[^>]*><span[^>]*>10 refused: &lt;b&gt;cause 0 \(and 4 more\).*?>&lt;b&gt;remedy 0<.*cause 12",
            page
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task It_begins_with_the_users_and_is_readable_on_a_phone_after_twenty_seconds()
    {
        string page = await ShowAsync(width: 500);

        Assert.Matches("(?s)Users</h2>.*Alarm since.*&lt;b&gt;lost.*&lt;b&gt;flushed.*Storage</h2>", page);
        Assert.Matches(@"Sessions in use<.*>1,234 <.*>1\.5K<.*Logins<.*>30 <.*Logouts<.*>20 <.*Misses<.*>120 <.*in 20 s", page);
        Assert.Matches(">expired 10<.*>deleted 0<.*>flushed 70<.*>unknown 40<", page);
        Assert.Contains("data-fills-graph=\"true\" data-fits-phone=\"true\"", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Date.now = () => Date.parse(at) + 3600_000;", @">Well\.<.*in 20 s")]
    [InlineData("delete answers['admin/history/recent'];", @">Well\. Parts of this page.*>db1 <.*&lt;b&gt;an event")]
    [InlineData("delete answers['admin/events'];", @">Well\. Parts of this page.*in 20 s")]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_wrong_clock_or_a_failing_part_leaves_the_rest_of_the_page(string fault, string pattern) =>
        Assert.Matches($"(?s)>HEALTHY<.*{pattern}", await ShowAsync(width: 900, fault));

    private static Report CreateTables()
    {
        WriterView[] writers =
        [
            new("<b>shop</b>", "192.0.2.1", "proxy", 3000, 3 << 20, NewKeys: 7, UnknownKeys: 1),
            new(null, null, null, 1000, 1000, NewKeys: 0, UnknownKeys: 1000),
        ];
        PrefixView[] prefixes = [new("<b>enwiki:", 9000, 2000, 2 << 20, 0.5, 0.25), new(null, 7, 0, 0, null, null)];
        Usage[] usage = [new("<b>line 1", Connections: 2, LastUsed: null, LastClient: null)];
        return new StatusReport(default).OfPage(new(55, prefixes), new(55, writers, ["<b>a hint</b>"]), usage);
    }

    private static async Task<string> ShowAsync(int width, string script = "")
    {
        ForeignProgram.SkipUnlessInstalled(Browser);
        using TemporaryFolder folder = new();
        string source = await File.ReadAllTextAsync(RepositoryRoot.Combine("src", "Holdfast", "Admin", "status.html"));
        string answers = Answers.Replace(
            "TABLES",
            JsonSerializer.Serialize(CreateTables(), AdminJson.Default.Report),
            StringComparison.Ordinal
        );
        string file = folder.Write(
            "status.html",
            source.Replace("<script>", $"{answers}<script>{script}", StringComparison.Ordinal)
        );

        string[] options =
        [
            "--headless",
            "--no-sandbox",
            "--disable-gpu",
            $"--window-size={width},700",
            "--virtual-time-budget=3000",
        ];
        (_, string page) = await ForeignProgram.RunAsync(folder.Path, Browser, [.. options, "--dump-dom", $"file://{file}"]);
        return page;
    }
}
