using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>SIGHUP: a service reads its certificate again, and a program whose terminal was closed stops.</summary>
public sealed class HangUpTests : IDisposable
{
    private static readonly (string, string)[] s_environment =
        [("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"), ("HOLDFAST__SHUTDOWN__DRAIN", "1ms")];

    /// <summary>Whoever runs the tests with nohup would have every program outlive its terminal.</summary>
    private static readonly string[] s_hearing = ["env", "--default-signal=HUP"];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("env", "--default-signal=HUP")]
    [InlineData("nohup")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task New_connections_get_the_new_certificate_and_a_broken_one_is_not_taken(params string[] starter)
    {
        var (certificate, key) = (_folder.Combine("cert.pem"), _folder.Combine("key.pem"));
        var first = TestCertificate.Write(certificate, key);
        await using var server = HoldfastProcess.StartThrough(
            starter, _folder.Path, ["serve"], [.. s_environment, ("HOLDFAST__TLS__CERT", certificate), ("HOLDFAST__TLS__KEY", key)]);
        var (main, _) = await server.ServingAsync();
        Assert.Equal(first, await TestCertificate.PresentedAsync(main));

        var second = TestCertificate.Write(certificate, key);
        await server.SignalAsync("HUP");
        await Eventually.TrueAsync(async () => await TestCertificate.PresentedAsync(main) == second, "the new certificate");

        await Eventually.TrueAsync(() => server.Output.Contains("Other settings need a restart", StringComparison.Ordinal), "a line about the reload");

        File.WriteAllText(key, "no key");
        await server.SignalAsync("HUP");
        await Eventually.TrueAsync(() => server.Output.Contains("cannot be used", StringComparison.Ordinal), "a line about the broken key");
        Assert.Equal(second, await TestCertificate.PresentedAsync(main));
        Assert.Equal(0, await server.TerminateAsync());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_program_that_was_started_with_the_signal_ignored_reloads_even_on_a_terminal()
    {
        ForeignProgram.Require(File.Exists("/usr/bin/script"), "needs script, to make a terminal");
        _folder.Write("start", "echo $$ > pid; trap '' HUP; exec \"$1\" serve > log");
        await using var terminal = HoldfastProcess.StartThrough(
            ["sh", "-c", "exec script -qec \"exec sh start $0\" /dev/null"], _folder.Path, [], s_environment);
        try
        {
            await Eventually.TrueAsync(() => terminal.Output.Contains("Ctrl+C stops it", StringComparison.Ordinal), "the last line for a person");
            await Eventually.TrueAsync(async () => await SignalAsync("HUP") && Logged("SIGHUP: reading"), "a reload");
            Assert.False(Logged("Draining"));
        }
        finally
        {
            await SignalAsync("KILL");
        }

        bool Logged(string text) => File.ReadAllText(_folder.Combine("log")).Contains(text, StringComparison.Ordinal);

        async Task<bool> SignalAsync(string name) => (await ForeignProgram.RunAsync(_folder.Path, "sh", ["-c", $"kill -{name} $(cat pid)"])).Succeeded;
    }

    [Fact]
    public async Task A_program_whose_terminal_is_closed_drains_and_stops()
    {
        ForeignProgram.Require(File.Exists("/usr/bin/script"), "needs script, to make a terminal");
        var log = _folder.Combine("log");
        await using (var terminal = HoldfastProcess.StartThrough(
            ["sh", "-c", $"exec script -qec \"exec {string.Join(' ', s_hearing)} $0 serve > log\" /dev/null"], _folder.Path, [], s_environment))
        {
            await Eventually.TrueAsync(() => terminal.Output.Contains("Ctrl+C stops it", StringComparison.Ordinal), "the last line for a person");
        }

        await Eventually.TrueAsync(() => Logged("\"Stopped\""), "the end of the program");
        Assert.True(Logged("Draining"));

        bool Logged(string text) => File.Exists(log) && File.ReadAllText(log).Contains(text, StringComparison.Ordinal);
    }
}
