using Holdfast.Acceptance.Cassandra;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>Each test has a cluster of its own, because the tests count the keys of their databases.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class CassandraProgramTests : ProgramContract
{
    private readonly LabWithAtomicKeys _lab;

    public CassandraProgramTests()
        : this(new LabWithAtomicKeys()) { }

    private CassandraProgramTests(LabWithAtomicKeys lab)
        : base(new KillableHoldfast((_, port) => lab.StartAsync("*", port))) => _lab = lab;

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _lab.DisposeAsync();
    }

    /// <summary>DBSIZE is refused there, so this searches the table itself.</summary>
    protected override async Task AssertDatabase0IsEmptyAsync() => Assert.Equal(0, await _lab.CountAtomicKeysAsync(database: 0));
}
