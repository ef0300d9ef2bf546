using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Runs one round of the shipped script on the primary. Shell functions stand in for each program that would reach a service.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class PatroniWatchdogTests
{
    [Theory]
    [InlineData(1, 1, 1, true)]
    [InlineData(1, 2, 1, true)]
    [InlineData(1, 2, 2, true)]
    [InlineData(1, 2, 0, false)]
    [InlineData(0, 1, 1, false)]
    public async Task The_leader_of_etcd_hands_over_if_both_peers_are_connected(
        int isLeader,
        int second,
        int third,
        bool handsOver
    )
    {
        var script = $$"""
            sleep() { [ $((rounds += 1)) = 1 ]; }
            cd() { :; }
            systemctl() { false; }
            etcdctl() { echo "$*"; }
            curl() {
              echo 'etcd_network_active_peers{Local="a",Remote="b"} {{second}}'
              echo 'etcd_network_active_peers{Local="a",Remote="c"} {{third}}'
              echo 'etcd_network_active_peers{Local="a",Remote="dead"} 0'
              echo 'etcd_server_is_leader {{isLeader}}'
            }
            rounds=0
            . ./patroni-watchdog
            """;

        var (_, printed) = await ForeignProgram.RunAsync(
            RepositoryRoot.Combine("src/Holdfast/Setup/Templates/store"),
            "sh",
            "-c",
            script
        );

        Assert.Matches(handsOver ? "move-leader [bc]$" : "^$", printed.Trim());
    }
}
