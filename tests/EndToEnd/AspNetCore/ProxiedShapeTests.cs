using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ProxiedShapeTests(SharedPostgres postgres) : SiteShapeContract(postgres), IClassFixture<SharedPostgres>;
