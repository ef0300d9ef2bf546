using System.Diagnostics.Metrics;
using Holdfast.Storage;

namespace Holdfast.Health;

/// <summary>How canaries and sentinel sessions check the store.</summary>
/// <param name="Interval">From the start of a round to the start of the next.</param>
/// <param name="Coordinators">The store through each coordinator alone. Asked every round: coordinators come and go.</param>
public sealed record StoreChecks(
    TimeSpan Interval, Func<IReadOnlyList<(string Name, IEntryStore Store)>> Coordinators, CheckKeys Keys, IMeterFactory Meters,
    TimeProvider Time, ILogger Logger);
