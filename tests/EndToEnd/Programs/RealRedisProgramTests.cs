using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>Shows that the contract expects of each program what it does on Redis.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class RealRedisProgramTests() : ProgramContract(new KillableRedis());
