using Xunit;

namespace Holdfast.Acceptance.Systemd;

/// <summary>The program's part of keeping the ports open. <see cref="RealSystemdTests"/> adds systemd's.</summary>
public sealed class OpenPortsTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Clients_wait_through_a_restart_and_a_crash()
    {
        using ManagedService service = new();
        await using StandInManager manager = new(service.Folder);
        await ManagedService.ServeAsync(manager);

        await service.AssertClientsWaitAsync(manager, isCrash: false);
        await service.AssertClientsWaitAsync(manager, isCrash: true);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Changed_ports_take_effect_and_a_start_that_fails_closes_the_ports()
    {
        using ManagedService service = new();
        await using StandInManager manager = new(service.Folder);
        await ManagedService.ServeAsync(manager);

        await service.AssertChangesTakeEffectAsync(manager);
        await service.AssertFailedStartEndsWaitingAsync(manager);

        Assert.Empty(await manager.WaitForExitAsync());
    }

    [Fact]
    public void The_unit_has_a_store_for_the_ports()
    {
        string unit = File.ReadAllText(RepositoryRoot.Combine("ops", "systemd", "holdfast.service"));

        Assert.Matches("(?m)^FileDescriptorStoreMax=64$", unit); // six ports on nine addresses, and a socket
        Assert.Matches("(?m)^NotifyAccess=main$", unit);
    }
}
