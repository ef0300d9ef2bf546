using Xunit;

namespace Holdfast.Acceptance.Postgres;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class NewestPostgresContractTests(NewestPostgres postgres)
    : PostgresContract(postgres),
        IClassFixture<NewestPostgres>;
