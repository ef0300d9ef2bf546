using Holdfast.Acceptance.Released;
using Xunit;

namespace Holdfast.Aspire.Tests;

/// <summary>Users compile against this package, so nothing that was released may be gone.</summary>
public sealed class ReleasedMembersTests
{
    [Fact]
    public void Every_public_member_is_kept() =>
        ReleasedList.AssertKept("members-aspire.txt", PublicMembers.Of(typeof(ProgramSearch).Assembly));
}
