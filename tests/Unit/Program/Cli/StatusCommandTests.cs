using Holdfast.Admin;
using Holdfast.Cli;
using Holdfast.Engines;
using Spectre.Console;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class StatusCommandTests
{
    private static readonly DateTimeOffset s_longAgo = new(2026, 1, 31, 23, 50, 0, TimeSpan.Zero);
    private static readonly InstanceView s_instance = new("http://127.0.0.1:8080/", "0.2.0+abc", s_longAgo, IsInUse: true, Depooled: null);

    [Fact]
    public void Each_host_has_a_line_of_80_columns_with_its_state_and_reason()
    {
        var lines = Write(new(StatusHealth.Degraded, $"All sessions are served, but no host may go down: {new string('x', 20)} is out of service.", false, s_instance)
        {
            Hosts =
            [
                new("10.0.0.1:9042", "Up", null, null),
                new("[2001:db8:0:101:10:64:0:144]:9042", "Ejected", s_longAgo, "cannot reach a quorum, and more words than fit"),
            ],
        });

        Assert.Equal("DEGRADED", lines[0]);
        Assert.Matches("^10.0.0.1:9042 +Up$", lines[4]);
        Assert.StartsWith("[2001:db8:0:101:10:64:0:144]:9042 Ejected    2026-01-31 23:50Z cannot reach", lines[5], StringComparison.Ordinal);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public void The_embedded_store_shows_its_disk_its_last_backup_and_if_it_takes_writes()
    {
        var lines = Write(new(StatusHealth.Degraded, "Sessions can be read, but not written.", false, s_instance with { IsInUse = false, Depooled = new("row B moves", s_longAgo) })
        {
            Embedded = new(FreeBytes: 800L << 20, SizeBytes: 20L << 30, s_longAgo, TakesWrites: false),
        });

        Assert.Equal(
            [
                "disk           800 MiB of 20 GiB free",
                "last backup    2026-01-31 23:50Z",
                "new keys       refused",
                "this instance  http://127.0.0.1:8080/, version 0.2.0",
                "started        2026-01-31 23:50Z",
                "OUT OF USE     since 2026-01-31 23:50Z: row B moves",
            ],
            lines[3..]);
    }

    [Fact]
    public void The_sessions_have_a_line()
    {
        var lines = Write(new(StatusHealth.Healthy, "Well.", true, s_instance) { Sessions = SessionCount.Of([new(0, 1204, 2048, false)]) });

        Assert.Contains("sessions       1,204 sessions in 2.0 KiB", lines);
    }

    [Fact]
    public void Warnings_follow_the_state()
    {
        var lines = Write(new(StatusHealth.Healthy, "All sessions are served.", true, s_instance) { Warnings = ["Hints: too short"] });

        Assert.Equal("warning: Hints: too short", lines[^1]);
    }

    [Fact]
    public void A_refusal_has_its_count_client_cause_and_remedy_as_text()
    {
        RefusalView refusal = new("right", "the caller [red]wiki may not read this key", "Check it.", 12, s_longAgo, "10.0.1.7");

        var lines = Write(new(StatusHealth.Healthy, "All sessions are served.", true, s_instance) { Refusals = [refusal] });

        Assert.Equal(
            [
                "refused: 12 requests, the last at 2026-01-31 23:50Z from 10.0.1.7",
                "cause:   the caller [red]wiki may not read this key",
                "remedy:  Check it.",
            ],
            lines[^3..]);
    }

    private static string[] Write(StatusView status)
    {
        using StringWriter text = new();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Ansi = AnsiSupport.No, Out = new AnsiConsoleOutput(text) });
        console.Profile.Width = 1000;
        ReportWriter.Write(console, new StatusReport(s_longAgo.AddYears(1)).Of(status));
        return text.ToString().TrimEnd().Split('\n');
    }
}
