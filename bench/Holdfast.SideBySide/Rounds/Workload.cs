using Holdfast.SideBySide.Contestants;

namespace Holdfast.SideBySide.Rounds;

/// <summary>Loads a contestant for about this long. The number of the round seeds the choice of keys.</summary>
internal delegate Sample Workload(Contestant contestant, TimeSpan length, int round);
