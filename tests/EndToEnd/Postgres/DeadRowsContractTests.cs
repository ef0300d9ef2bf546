using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>The functions search in another way while vacuum is held back.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class DeadRowsContractTests(SharedPostgres postgres)
    : PostgresContract(postgres, "%20-c%20holdfast.dead_rows%3Dmany"),
        IClassFixture<SharedPostgres>;
