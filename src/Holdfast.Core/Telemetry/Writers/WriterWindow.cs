namespace Holdfast.Telemetry.Writers;

/// <summary>The heavy writers of the last 50 to 60 seconds, in steps of ten seconds. It has no clock and no lock.</summary>
/// <remarks>Each time is that since the start, by a clock that never goes back.</remarks>
internal sealed class WriterWindow
{
    public const int Steps = 6;

    private const long StepTicks = 10 * TimeSpan.TicksPerSecond;

    private readonly (long Number, HeavyWriters? Writers)[] _steps = new (long, HeavyWriters?)[Steps];

    /// <summary>The time that <see cref="Read"/> covers.</summary>
    public static TimeSpan LengthAt(TimeSpan now) => now - TimeSpan.FromTicks(FirstStepAt(now) * StepTicks);

    public void Add(in Writer writer, in WriteTally tally, TimeSpan now)
    {
        var number = now.Ticks / StepTicks;
        ref var step = ref _steps[number % Steps];
        step.Writers ??= new();
        if (number > step.Number)
        {
            step.Number = number;
            step.Writers.Clear();
        }

        step.Writers.Add(writer, tally);
    }

    /// <summary>A writer comes once for each step that has kept it.</summary>
    public IEnumerable<KeyValuePair<Writer, WriteTally>> Read(TimeSpan now) =>
        _steps.Where(step => step.Number >= FirstStepAt(now)).SelectMany(step => step.Writers?.All ?? []);

    private static long FirstStepAt(TimeSpan now) => Math.Max(0, (now.Ticks / StepTicks) - Steps + 1);
}
