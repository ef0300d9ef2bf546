using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>The program of the last release, which <c>tests/install --long</c> builds. This build must run beside it, and beside no older one.</summary>
internal static class ReleasedProgram
{
    private const string Version = "0.7.0";
    private const string Variable = "HOLDFAST_TEST_RELEASES";

    /// <summary>Skips the test if the program is missing.</summary>
    public static string Find()
    {
        var program = Path.Combine(Environment.GetEnvironmentVariable(Variable) ?? "", Version, "holdfast");
        Assert.SkipUnless(File.Exists(program), $"{Variable} names no folder with {Version}/holdfast");
        return program;
    }
}
