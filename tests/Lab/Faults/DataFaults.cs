namespace Holdfast.Lab.Faults;

/// <summary>A node's disk and clock.</summary>
internal static class DataFaults
{
    public static IReadOnlyList<FaultKind> All { get; } =
    [
        new("disk-full", "writes fail, reads serve", [], DiskFull),
        new("clock-skew", "the node's clock is off",
            [new("by", ParameterKind.SignedDuration, "2s", "ahead; behind with a minus, as in -500ms")], ClockSkew),
    ];

    private static Action DiskFull(FaultTarget target)
    {
        var disks = target.Nodes.Select(n => n.Disk).ToList();
        disks.ForEach(d => d.Store.Fill());
        return () => disks.ForEach(d => d.Store.Free());
    }

    private static Action ClockSkew(FaultTarget target)
    {
        var by = target.Arguments.SignedDuration("by");
        foreach (var node in target.Nodes)
        {
            node.ClockSkew += by;
        }

        return () =>
        {
            foreach (var node in target.Nodes)
            {
                node.ClockSkew -= by;
            }
        };
    }
}
