using Holdfast.Lab.Cluster;
using Xunit;

namespace Holdfast.Lab.Tests.Drivers;

/// <summary>
/// Events reach a driver that others wrote, as frames on its control connection and not by its own reconnects: a schema that a
/// second session changes, a node that says goodbye while its connections stand, a node that comes and one that goes.
/// </summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class DriverEventTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public async Task The_Python_driver_is_told_of_everything(int version)
    {
        await ForeignProgram.RequireAsync("/usr/bin/python3", "-c", "import cassandra");
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        ClusterOptions options = new() { Datacenters = [new("eqiad", 2)] };
        await using var lab = await LabOnSockets.StartAsync(20 + (ulong)version, options, speed: 20);
        var second = lab.AddressOf(1);
        var third = lab.AddressOf(2);
        using var running = ForeignProgram.Start(
            ForeignProgram.Folder("python"), "/usr/bin/python3",
            ["events.py", "--contact", lab.AddressOf(0), "--other", second, "--port", $"{lab.FirstNode.Port}", "--version", $"{version}"]);
        try
        {
            await running.WaitForAsync("ready", patience.Token);
            await ExpectAsync("create made_elsewhere");
            await ExpectAsync("expect SCHEMA_CHANGE CREATED made_elsewhere 2 -");

            // Its connections stand all the while: only an event can tell.
            var gossip = await lab.ApplyAsync("gossip-off", "eqiad-2");
            await ExpectAsync($"expect STATUS_CHANGE DOWN {second} 2 down");
            Assert.True(await lab.HealAsync(gossip));
            await ExpectAsync($"expect STATUS_CHANGE UP {second} 2 up");
            await lab.ApplyAsync("add-node", "eqiad");
            await ExpectAsync($"expect TOPOLOGY_CHANGE NEW_NODE {third} 3 -");
            await lab.ApplyAsync("remove-node", "eqiad-2");
            await ExpectAsync($"expect TOPOLOGY_CHANGE REMOVED_NODE {second} 2 -");
            await running.SayAsync("end");
            await running.WaitForAsync("done", patience.Token);
            Assert.Equal(0, await running.ExitCodeAsync(patience.Token));
        }
        finally
        {
            output.WriteLine(running.Printed);
        }

        async Task ExpectAsync(string line)
        {
            await running.SayAsync(line);
            await running.WaitForAsync($"seen {line}", patience.Token);
        }
    }
}
