using Holdfast.Admin;
using Holdfast.Storage.Systems;

namespace Holdfast.Proxying;

/// <summary>An upgrade leaves a running proxy alone, because a restart closes its clients' connections. The status says so.</summary>
internal static class ReplacedProgram
{
    public static IEnumerable<Finding> Find() =>
        Platform.Current.IsProgramReplaced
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
