using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Programs;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class PostgresProgramTests(SharedPostgres postgres)
    : ProgramContract(KillableHoldfast.On(postgres)),
        IClassFixture<SharedPostgres>;
