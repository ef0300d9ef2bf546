namespace Holdfast.Threading;

/// <summary>When some bytes reached this machine. After a pause of the process, that is an interval.</summary>
/// <param name="Latest">A timestamp that is never too early.</param>
/// <param name="Uncertainty">How much earlier they may have arrived.</param>
public readonly record struct ArrivalTime(long Latest, TimeSpan Uncertainty = default);
