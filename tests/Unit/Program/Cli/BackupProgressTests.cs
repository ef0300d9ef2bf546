using System.Text;
using Holdfast.Admin;
using Holdfast.Cli;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Holdfast.Hosting;
using Holdfast.Tests.Engines;
using Holdfast.Tests.Http;
using Spectre.Console;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class BackupProgressTests
{
    [Fact]
    public void Without_a_terminal_each_tenth_gets_one_line()
    {
        using StringWriter output = new();
        var console = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(output), Ansi = AnsiSupport.No });
        var report = ProgressDisplay.CreateLines(console, "backup", Holdfast.Health.ShortSize.Format);

        foreach (var mebibytes in new long[] { 0, 1, 25, 29, 100, 100 })
        {
            report(mebibytes << 20, 100 << 20);
        }

        Assert.Equal("backup: 0 % of 100.0 MiB\nbackup: 20 % of 100.0 MiB\nbackup: 100 % of 100.0 MiB\n", output.ToString());
    }

    [Fact]
    public async Task An_answer_without_its_last_line_is_no_success()
    {
        using StringContent answer = new("""{"progress":{"bytesDone":9,"bytesTotal":9}}""", Encoding.UTF8, BackupLine.MediaType);

        await Assert.ThrowsAsync<AdminRequestException>(() =>
            BackupCommands.ReadAnswerAsync(answer, _ => { }, CancellationToken.None)
        );
    }

    [Fact]
    public async Task Progress_arrives_during_the_copy_and_a_later_failure_fails_the_command()
    {
        using TemporaryFolder folder = new();
        var options = TestServer.Options();
        options.Admin.Socket = folder.Combine("admin.sock");
        FailingEngine engine = new();
        await using HoldfastServer server = new(options, engine, TimeProvider.System, logOutput: Stream.Null);
        await server.StartAsync(CancellationToken.None);

        var failure = await Assert.ThrowsAsync<AdminRequestException>(() =>
            BackupCommands
                .RequestAsync(
                    new(null, options.Admin.Socket),
                    folder.Combine("copy"),
                    _ => engine.Seen.TrySetResult(),
                    CancellationToken.None
                )
                .WithinLimitAsync()
        );

        Assert.Equal("the backup failed: the disk broke", failure.Message);
    }

    /// <summary>Fails as soon as the client has seen its progress.</summary>
    private sealed class FailingEngine() : TestEngine(() => new MemoryStore(TimeProvider.System)), IBackup
    {
        public override EngineCapabilities Capabilities => base.Capabilities with { Backup = this };

        public TaskCompletionSource Seen { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Func<CancellationToken, Task>? ScheduleLoop => null;

        public async Task<bool> TryBackUpAsync(string directory, Action<CopyProgress> report, CancellationToken cancellationToken)
        {
            report(new(1, 2));
            await Seen.Task.WaitAsync(cancellationToken);
            throw new IOException("the disk broke");
        }
    }
}
