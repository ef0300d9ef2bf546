using Holdfast.Storage;

namespace Holdfast.Health;

/// <summary>The keys of one process's test sessions.</summary>
/// <param name="process">Unique for each process, so that instances on the same cluster do not share entries.</param>
public sealed class CheckKeys(string process)
{
    public SessionKey Canary(string coordinator, long generation = 0) =>
        RecordFamilies.Canary.KeyOf($"{process}/{coordinator}/{generation}");

    public SessionKey Sentinel(long number) => RecordFamilies.Sentinel.KeyOf($"{process}/{number}");
}
