using Holdfast.Acceptance.Cassandra;
using Holdfast.Acceptance.Programs;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class CassandraPackageTests : PackageContract
{
    private readonly LabWithAtomicKeys _lab;

    public CassandraPackageTests()
        : this(new LabWithAtomicKeys()) { }

    private CassandraPackageTests(LabWithAtomicKeys lab)
        : base(new KillableHoldfast((_, port) => lab.StartAsync("holdfast:logins:*,shop:*", port))) => _lab = lab;

    [Fact]
    public Task Without_atomic_keys_the_start_of_sessions_names_the_setting() =>
        AssertRefusedAsync("other:", services => services.AddHoldfastSession(Address, "other:"));

    [Fact]
    public async Task Without_atomic_keys_the_start_of_logins_names_the_setting()
    {
        await using LabWithAtomicKeys lab = new();
        await using var holdfast = await lab.StartAsync("shop:*");

        await AssertRefusedAsync("holdfast:logins:", services => services.AddHoldfastLogins(holdfast.Redis!.Authority));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _lab.DisposeAsync();
    }

    private async Task AssertRefusedAsync(string prefix, Action<IServiceCollection> add)
    {
        InvalidOperationException? refusal = null;

        // On a machine that stands still, the check times out and only warns.
        await Eventually.TrueAsync(
            async () =>
                (refusal = await Record.ExceptionAsync(() => Site.StartAsync(add)) as InvalidOperationException) is not null,
            "a refused start"
        );

        Assert.Matches($@"'{prefix}\*'.*cassandra.atomic_keys", refusal!.Message);
    }
}
