using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.Transactions;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class PostgresKilledTransactionTests(SharedPostgres postgres)
    : KilledTransactionContract,
        IClassFixture<SharedPostgres>
{
    private protected override IKillableStore CreateStore() => KillableHoldfast.On(postgres, TinyPages.Setting);
}
