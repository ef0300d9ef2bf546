using Holdfast.Admin;

namespace Holdfast.Proxying;

/// <summary>An upgrade leaves a running proxy alone, because a restart closes its clients' connections. The status says so.</summary>
internal static class ReplacedProgram
{
    /// <summary>Linux marks the link to a program whose file was deleted or replaced.</summary>
    public static IEnumerable<Finding> Find() =>
        OperatingSystem.IsLinux()
        && new FileInfo("/proc/self/exe").LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) is true
            ?
            [
                new(
                    Impact.Warning,
                    "The program was upgraded, but this proxy still runs the earlier one, and can go on so. To change that, "
                        + "take this web server out of its load balancer, and run 'sudo systemctl restart holdfast-proxy'."
                ),
            ]
            : [];
}
