using System.Net;
using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>A data folder with some sessions, made once for all tests of a class. Each test changes a copy.</summary>
public sealed class FilledFolder : IAsyncLifetime
{
    private const int Sessions = 20;

    private readonly TemporaryFolder _folder = new();

    /// <summary>Settings of a server that serves <c>holdfast-data</c> in its working folder.</summary>
    internal static (string Name, string Value)[] Settings { get; } =
    [
        ("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"), ("HOLDFAST__SHUTDOWN__DRAIN", "0s"),
        ("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", "0"),
    ];

    public async ValueTask InitializeAsync()
    {
        await using var server = HoldfastProcess.Start(_folder.Path, ["serve"], Settings);
        var (main, _) = await server.ServingAsync();
        using HttpClient client = new();
        for (var number = 0; number < Sessions; number++)
        {
            using StringContent value = new($"value {number}{new string('x', 300)}");
            using var stored = await client.PostAsync(new Uri(main, $"/sessions/v1/key{number}"), value);
            Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
        }

        Assert.Equal(0, await server.TerminateAsync());
    }

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return default;
    }

    internal Task CopyToAsync(TemporaryFolder folder) => _folder.CopyToAsync("holdfast-data", folder);

    /// <summary>Every session can be read.</summary>
    internal static async Task AssertAllThereAsync(Uri main)
    {
        using HttpClient client = new();
        for (var number = 0; number < Sessions; number++)
        {
            Assert.StartsWith($"value {number}x", await client.GetStringAsync(new Uri(main, $"/sessions/v1/key{number}")), StringComparison.Ordinal);
        }
    }
}
