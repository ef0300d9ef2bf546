namespace Holdfast.SideBySide.Rounds;

/// <summary>One contestant's figures of one round, with the processor time that it used for these requests.</summary>
internal sealed record Sample(long Requests, TimeSpan Processor, double Rate, double P50Ms, double P99Ms)
{
    /// <summary>Only the load generator measures it.</summary>
    public double P999Ms { get; init; } = double.NaN;

    public double ProcessorUs => Processor.TotalMicroseconds / Math.Max(Requests, 1);
}
