using Xunit;

namespace Holdfast.Acceptance.Tool;

/// <summary>Runs the tests in examples/testing with the installed tool.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
[Collection(PackedClone.Collection)]
public sealed class TestingExampleTests(PackedClone clone)
{
    [Fact]
    public async Task Its_tests_pass_and_leave_no_folder_behind()
    {
        using NewUser user = new();
        string tools = user.Combine("tools");
        string temporary = Directory.CreateDirectory(user.Combine("temporary")).FullName;
        await user.RunAsync("dotnet", ["tool", "install", "--tool-path", tools, "Holdfast", "--source", clone.Artifacts]);
        await clone.RunAsync("dotnet", "build", "examples/testing");
        user.Folder = clone.Combine("examples", "testing");

        string printed = await user.RunAsync(
            "dotnet",
            ["test", "--no-build"],
            ("PATH", $"{tools}:{NewUser.Dotnet}"),
            ("TMPDIR", temporary),
            ("TESTINGPLATFORM_TELEMETRY_OPTOUT", "1")
        );

        Assert.Contains("succeeded: 2", printed, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(temporary, "holdfast-*"));
    }
}
