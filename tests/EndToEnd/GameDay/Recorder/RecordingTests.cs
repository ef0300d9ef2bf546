using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.Programs;
using Holdfast.Testing.Recordings;
using Xunit;

namespace Holdfast.Acceptance.GameDay.Recorder;

/// <summary>With HOLDFAST_TEST_RECORD=1, this test rewrites the recordings.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class RecordingTests
{
    /// <summary>A time or a port in a value changes its size a little.</summary>
    private const int VaryingBytes = 4;

    private static readonly (Situation Situation, string Action)[] s_steps =
    [
        (Situation.NoCookie, "page"),
        (Situation.NoCookie, "login"),
        (Situation.Guest, "page"),
        (Situation.Guest, "login"),
        (Situation.User, "page"),
        (Situation.User, "logout"),
        (Situation.Missing, "page"),
        (Situation.Missing, "login"),
        (Situation.OtherSecret, "page"),
        (Situation.OtherSecret, "login"),
        (Situation.StoreFails, "page"),
    ];

    public static TheoryData<string> Frameworks => [.. Framework.All.Select(framework => framework.Name)];

    [Theory]
    [MemberData(nameof(Frameworks))]
    public async Task A_real_framework_sends_what_the_simulated_users_send(string framework)
    {
        var newest = RepositoryRoot.Combine("artifacts", "tools", "frameworks", "bin", "php");
        ForeignProgram.Require(
            File.Exists(newest),
            "the recordings need the frameworks of Debian 13; run tests/install --long as root"
        );
        var recording = Assert.Single(Recording.All, one => one.Name == framework);
        await using RedisServer redis = new();
        await redis.StartAsync();
        using var site = await Framework.Named(framework).Create(redis.Redis);
        using var otherSite = await Framework.Named(framework).Create(redis.Redis);
        await StartAsync(site, secret: new('a', 32));
        await StartAsync(otherSite, secret: new('b', 32));
        await using var tap = await CommandTap.OpenAsync(redis.Redis, recording.IdPattern);
        StepRecorder recorder = new(recording, tap, site.Address, otherSite.Address);
        if (Environment.GetEnvironmentVariable("HOLDFAST_TEST_RECORD") == "1")
        {
            recorder.QuietSeconds = 0.2;
            File.WriteAllText(recording.Path, await RecordAsync(recorder, []));
        }

        // On a slow machine, a command can arrive after its step has ended.
        var (expected, recorded) = (File.ReadAllText(recording.Path), "");
        for (; recorded != expected && recorder.QuietSeconds < 4; recorder.QuietSeconds *= 4)
        {
            recorded = await RecordAsync(recorder, recording.Steps);
        }

        Assert.Equal(expected, recorded);
    }

    private static Task StartAsync(Application application, string secret)
    {
        (application.Setup, application.Workers, application.Variables) = ("usual", 2, [("SECRET", secret)]);
        return application.StartAsync();
    }

    private static async Task<string> RecordAsync(StepRecorder recorder, IReadOnlyList<RecordedStep> known)
    {
        List<RecordedStep?> steps = [];
        foreach (var (situation, action) in s_steps)
        {
            steps.Add(await recorder.RecordAsync(situation, action));
        }

        return string.Join(
                "\n\n",
                steps.OfType<RecordedStep>().Select((step, at) => WithSizesOf(known.ElementAtOrDefault(at), step))
            ) + "\n";
    }

    /// <summary>Takes over each known size that is nearly the same.</summary>
    private static RecordedStep WithSizesOf(RecordedStep? known, RecordedStep step) =>
        step with
        {
            Commands =
            [
                .. step.Commands.Select(
                    (command, at) =>
                        known?.Commands.ElementAtOrDefault(at)?.Bytes is { } bytes
                        && Math.Abs(bytes - command.Bytes) <= VaryingBytes
                            ? command with
                            {
                                Bytes = bytes,
                            }
                            : command
                ),
            ],
        };
}
