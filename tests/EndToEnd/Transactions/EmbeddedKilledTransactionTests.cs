using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.Transactions;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class EmbeddedKilledTransactionTests : KilledTransactionContract
{
    private protected override IKillableStore CreateStore() => KillableHoldfast.OnEmbeddedStore(TinyPages.Setting);
}
