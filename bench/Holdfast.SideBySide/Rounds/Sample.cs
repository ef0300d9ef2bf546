namespace Holdfast.SideBySide.Rounds;

/// <summary>One contestant's figures of one round, with the processor time that it used for these requests.</summary>
internal sealed record Sample(long Requests, TimeSpan Processor, double Rate, double P50Ms, double P99Ms)
{
    public double ProcessorUs => Processor.TotalMicroseconds / Math.Max(Requests, 1);
}
