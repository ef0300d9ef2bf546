using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class PostgresPackageTests(SharedPostgres postgres)
    : PackageContract(KillableHoldfast.On(postgres, ("HOLDFAST__SESSIONS__RENEWAL_SLACK", "2m"))),
        IClassFixture<SharedPostgres>;
