namespace Holdfast.Acceptance.RealNodes;

/// <summary>The time since the start of the run.</summary>
internal static class RunClock
{
    private static readonly long s_began = TimeProvider.System.GetTimestamp();

    public static TimeSpan Now =>
        TimeSpan.FromSeconds((TimeProvider.System.GetTimestamp() - s_began) / (double)TimeProvider.System.TimestampFrequency);

    public static Task WaitAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System);

    /// <summary>Shows progress at once. The output of a test appears only at its end.</summary>
#pragma warning disable RS0030 // this test is the command line of tests/real-cassandra
    public static void Say(string text) =>
        Console.Error.WriteLine($"{TimeProvider.System.GetLocalNow():HH:mm:ss} {Now:m\\:ss} {text}");
#pragma warning restore RS0030
}
