using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Programs;

public sealed class PostgresProgramTests(SharedPostgres postgres)
    : ProgramContract(KillableHoldfast.On(postgres)),
        IClassFixture<SharedPostgres>;
