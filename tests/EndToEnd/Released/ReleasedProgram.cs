using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>The programs of released versions, which <c>tests/install --long</c> builds.</summary>
internal static class ReleasedProgram
{
    private const string Variable = "HOLDFAST_TEST_RELEASES";

    /// <summary>Skips the test if the program is missing.</summary>
    public static string Find(string version)
    {
        var program = Path.Combine(Environment.GetEnvironmentVariable(Variable) ?? "", version, "holdfast");
        Assert.SkipUnless(File.Exists(program), $"{Variable} names no folder with {version}/holdfast");
        return program;
    }
}
