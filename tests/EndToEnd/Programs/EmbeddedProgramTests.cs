namespace Holdfast.Acceptance.Programs;

public sealed class EmbeddedProgramTests() : ProgramContract(KillableHoldfast.OnEmbeddedStore());
