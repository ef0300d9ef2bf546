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
    public async Task Without_atomic_keys_the_start_names_the_setting()
    {
        InvalidOperationException? refusal = null;

        // On a machine that stands still, the check times out and only warns.
        await Eventually.TrueAsync(
            async () =>
                (
                    refusal =
                        await Record.ExceptionAsync(() =>
                            Site.StartAsync(services => services.AddHoldfastSession(Address, "other:"))
                        ) as InvalidOperationException
                )
                    is not null,
            "a refused start"
        );

        Assert.Matches(@"'other:\*'.*cassandra.atomic_keys", refusal!.Message);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _lab.DisposeAsync();
    }
}
