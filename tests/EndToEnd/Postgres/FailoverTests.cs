using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Two instances serve checked users for 25 seconds, while a primary with a synchronous standby fails.</summary>
public sealed class FailoverTests : IAsyncLifetime
{
    private RealPostgres _first = null!;
    private RealPostgres _second = null!;

    public async ValueTask InitializeAsync()
    {
        _first = await RealPostgres.StartPrimaryAsync();
        _second = await _first.AddSynchronousStandbyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _second.DisposeAsync();
        await _first.DisposeAsync();
    }

    [Fact]
    public async Task A_killed_primary_loses_nothing()
    {
        await using Site site = await Site.StartAsync(_first.Address, _second.Address);
        await FailOverAsync(site, _first.Kill, secondsAfter: 16);

        await site.WaitForAsync(_first.Address, "Down");
        await site.Users.JudgeAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_killed_primary_of_the_newest_PostgreSQL_loses_nothing()
    {
        RealPostgres newest = await RealPostgres.StartNewestAsync();
        await DisposeAsync();
        _first = newest;
        _second = await newest.AddSynchronousStandbyAsync();

        await A_killed_primary_loses_nothing();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_frozen_primary_loses_nothing()
    {
        await using Site site = await Site.StartAsync(_first.Address, _second.Address);
        await FailOverAsync(site, _first.Freeze, secondsAfter: 16);

        await site.WaitForAsync(_first.Address, "Silent");
        await site.Users.JudgeAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task An_old_primary_that_wakes_up_gets_no_request_even_when_it_is_the_only_one_left()
    {
        await using Site site = await Site.StartAsync(_first.Address, _second.Address);
        await FailOverAsync(site, _first.Freeze, secondsAfter: 4);

        _first.Wake();
        await site.WaitForAsync(_first.Address, "Replaced");
        await site.Users.RunForAsync(6);
        await _second.StopAsync();
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, TestContext.Current.CancellationToken);
        await _second.StartAsync();
        await site.Users.RunForAsync(5);

        await site.Users.JudgeAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_switchover_loses_nothing()
    {
        await using Site site = await Site.StartAsync(_first.Address, _second.Address);
        await site.Users.RunForAsync(8);

        await _first.StopAsync();
        await _second.PromoteAsync();
        await _first.FollowAsync(_second);
        await site.Users.RunForAsync(17);

        await site.WaitForAsync(_first.Address, "Standby");
        await site.Users.JudgeAsync();
    }

    [Theory]
    [InlineData("killed")]
    [InlineData("frozen")]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Behind_PgBouncer_a_failed_primary_loses_nothing(string failure)
    {
        using PgBouncer beforeFirst = await PgBouncer.StartAsync(_first);
        using PgBouncer beforeSecond = await PgBouncer.StartAsync(_second);
        await using Site site = await Site.StartAsync(beforeFirst.Address, beforeSecond.Address);

        await FailOverAsync(site, failure == "killed" ? _first.Kill : _first.Freeze, secondsAfter: 16);

        await site.WaitForAsync(beforeSecond.Address, "Primary");
        await site.Users.JudgeAsync();
    }

    private async Task FailOverAsync(Site site, Action fail, int secondsAfter)
    {
        await site.Users.RunForAsync(8);
        fail();
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        await _second.PromoteAsync();
        await site.Users.RunForAsync(secondsAfter);
    }
}
