using Xunit;

namespace Holdfast.Acceptance.Containers;

/// <summary>A program that has ended, with its output and its messages.</summary>
internal sealed record Ended(int ExitCode, string Printed)
{
    public static async Task<Ended> OfAsync(ForeignProgram program) =>
        new(await program.ExitCodeAsync(CancellationToken.None), program.Printed.Trim());

    /// <summary>Fails the test unless the exit code is 0. Returns what was printed.</summary>
    public string Success()
    {
        Assert.True(ExitCode == 0, $"exit code {ExitCode}: {Printed}");
        return Printed;
    }
}
