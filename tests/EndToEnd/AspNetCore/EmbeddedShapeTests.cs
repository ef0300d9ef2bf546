using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class EmbeddedShapeTests() : SiteShapeContract(postgres: null);
