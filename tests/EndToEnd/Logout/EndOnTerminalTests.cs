using Holdfast.Acceptance.Move;
using Xunit;

namespace Holdfast.Acceptance.Logout;

/// <summary>The two prefixes of <c>sessions why</c> and <c>sessions end</c>, and the question before many sessions end.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class EndOnTerminalTests : IAsyncLifetime
{
    private const string Question = "Type yes to go on";

    private readonly TemporaryFolder _folder = new();
    private HoldfastProcess _holdfast = null!;
    private RedisSocket _redis = null!;

    /// <summary>User a has ten sessions, and user b has eleven.</summary>
    public async ValueTask InitializeAsync()
    {
        _holdfast = await HoldfastProcess.StartAsync(
            _folder.Combine("data"),
            environment:
            [
                ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
                ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('k', 32))),
            ]
        );
        _redis = await RedisSocket.ConnectAsync(_holdfast.Redis!);
        await _redis.AskAsync([
            "MSET",
            .. Enumerable.Range(1, 21).SelectMany(id => (string[])[$"app:secret-{id}", id <= 10 ? "user=a" : "user=b"]),
        ]);
    }

    public async ValueTask DisposeAsync()
    {
        await _redis.DisposeAsync();
        await _holdfast.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_terminal_confirms_the_number_before_a_prefix_ends_all_sessions()
    {
        var refused = await AnswerAsync("--starting-with app: --yes", "no\n", exitCode: 1);
        Assert.Matches("(?s)This ends 21 sessions.*--key-prefix.*no session was ended", refused);
        await AssertLeftAsync(21);

        Assert.Contains("ended 21 sessions", await AnswerAsync("--starting-with app: --yes", "yes\n", exitCode: 0));
        await AssertLeftAsync(0);
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Ci)]
    [InlineData("--starting-with app:secret-2 --yes", 3, "\n")]
    [InlineData("--containing user=b --yes", 11, "\u0003")]
    [InlineData("--starting-with app: --containing user= --yes", 21, "y\n")]
    public async Task Any_other_answer_and_Ctrl_C_end_nothing(string arguments, int count, string typed)
    {
        Assert.Matches($"(?s)This ends {count} sessions.*no session was ended", await AnswerAsync(arguments, typed, exitCode: 1));
        await AssertLeftAsync(21);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_terminal_at_which_nobody_answers_ends_nothing_and_names_the_way_for_scripts()
    {
        Assert.Contains("</dev/null", await AnswerAsync("--starting-with app: --yes", typed: "", exitCode: 1));
        await AssertLeftAsync(21);
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Ci)]
    [InlineData("--containing user=a --yes", 11)]
    [InlineData("--starting-with app:secret-21 --yes", 20)]
    [InlineData("secret-1 --key-prefix app: --yes", 20)]
    [InlineData("--starting-with app:", 21)]
    [InlineData("--starting-with app: --yes </dev/null", 0)]
    public async Task Few_sessions_and_a_count_and_a_script_get_no_question(string arguments, int left)
    {
        using var terminal = Start(arguments);

        Assert.DoesNotContain(Question, await terminal.ReadUntilAsync(Question));
        await terminal.Process.EndAsync();
        Assert.Equal(0, terminal.Process.ExitCode);
        await AssertLeftAsync(left);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_meaning_has_one_name()
    {
        Assert.StartsWith("LIVE", await RunAsync(0, "why secret-1 --key-prefix app:"));
        Assert.Contains("add --key-prefix", await RunAsync(0, "why secret-99"));
        Assert.Contains("--key-prefix", await RunAsync(1, "end secret-1 --starting-with app: --yes"));
        await AssertLeftAsync(21);

        Assert.Equal("ended 11 sessions among 21 keys", await RunAsync(0, "end --starting-with app:secret-1 --yes"));
        Assert.Equal("ended 10 sessions among 10 keys", await RunAsync(0, "end --starting-with app: --yes"));
    }

    private async Task<string> RunAsync(int exitCode, string arguments)
    {
        var (code, output) = await _holdfast.RunAsync(["sessions", .. arguments.Split(' ')]);
        Assert.True(code == exitCode, output);
        return output.Trim();
    }

    private async Task<string> AnswerAsync(string arguments, string typed, int exitCode)
    {
        using var terminal = Start(arguments);
        var screen = await terminal.ReadUntilAsync(Question);
        Assert.Contains(Question, screen);
        await terminal.Process.StandardInput.WriteAsync(typed);
        await terminal.Process.StandardInput.FlushAsync();
        screen += await terminal.Process.StandardOutput.ReadToEndAsync().WithinLimitAsync();
        await terminal.Process.EndAsync();

        Assert.True(terminal.Process.ExitCode == exitCode, screen);
        Assert.Equal(typed == "", screen.Contains("No answer came", StringComparison.Ordinal));
        Assert.DoesNotMatch("app:|secret-|user=", screen);
        return screen;
    }

    private HoldfastOnTerminal Start(string arguments) =>
        new($"sessions end --config '{_holdfast.Configuration}' {arguments}", columns: 110, rows: 40);

    private async Task AssertLeftAsync(int count) => Assert.Equal($":{count}\r\n", await _redis.AskAsync("DBSIZE"));
}
