using Xunit;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>For programs that serve pages.</summary>
internal static class WebServers
{
    /// <summary>Waits for any answer. Fails with the program's output if it ends before.</summary>
    public static async Task WaitForPageAsync(this ForeignProgram server, Uri page)
    {
        using HttpClient http = new();
        await Eventually.TrueAsync(
            async () =>
            {
                Assert.False(server.HasExited, server.Printed);
                try
                {
                    using HttpResponseMessage response = await http.GetAsync(page);
                    return true;
                }
                catch (HttpRequestException)
                {
                    return false; // not listening yet
                }
            },
            $"an answer of {page}"
        );
    }
}
