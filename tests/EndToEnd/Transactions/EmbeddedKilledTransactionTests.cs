using Holdfast.Acceptance.Programs;

namespace Holdfast.Acceptance.Transactions;

public sealed class EmbeddedKilledTransactionTests : KilledTransactionContract
{
    private protected override IKillableStore CreateStore() => KillableHoldfast.OnEmbeddedStore();
}
