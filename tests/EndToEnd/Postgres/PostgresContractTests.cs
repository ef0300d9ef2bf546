using Xunit;

namespace Holdfast.Acceptance.Postgres;

public sealed class PostgresContractTests(SharedPostgres postgres) : PostgresContract(postgres), IClassFixture<SharedPostgres>;
