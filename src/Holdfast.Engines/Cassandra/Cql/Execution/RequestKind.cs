namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// Requests that can stall while the others work: full disks stop only writes, and a broken link stops only requests that need another data
/// centre. Each kind has its own budget, and its own evidence about coordinators.
/// </summary>
internal enum RequestKind
{
    LocalRead,
    LocalWrite,
    GlobalRead,
    GlobalWrite,
}

internal static class RequestKinds
{
    public const int Count = (int)RequestKind.GlobalWrite + 1;

    /// <summary>A small number for the kind in one range, never negative.</summary>
    public static int KeyWith(this RequestKind kind, ReplicaSetId set) => ((set.Value * Count) + (int)kind) & int.MaxValue;
}
