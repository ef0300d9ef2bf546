using System.Diagnostics;
using System.Text.Json.Nodes;
using Xunit;

/// <summary>A Holdfast on free ports and with an empty store, for the tests of one class. 'holdfast' must be on the PATH.</summary>
public sealed class HoldfastFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-");
    private Process? _server;

    /// <summary>The address for HTTP clients. The key follows it.</summary>
    public Uri Sessions { get; private set; } = null!;

    /// <summary>The connection string for StackExchange.Redis.</summary>
    public string Redis { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        // Sessions in Holdfast: port 0 takes a free one.
        ProcessStartInfo start = new("holdfast", ["serve", "--port", "0", "--redis", "0", "--http", "on", "--data", "data"])
        {
            WorkingDirectory = _folder.FullName,
            Environment = { ["HOLDFAST__ADMIN__LISTEN_PORT"] = "0", ["HOLDFAST__LOG_LEVEL"] = "info" },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        _server = Process.Start(start)!;
        Task<string> errors = _server.StandardError.ReadToEndAsync();

        // Each line of the log is JSON. The one with 'addresses' comes when Holdfast serves: HTTP, admin and Redis, in this order.
        while (await _server.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken) is { } line)
        {
            if (JsonNode.Parse(line)?["addresses"]?.GetValue<string>().Split(' ') is [var http, _, var redis])
            {
                Sessions = new Uri(new Uri(http), "/sessions/v1/");
                Redis = new Uri(redis).Authority;
                _ = _server.StandardOutput.BaseStream.CopyToAsync(Stream.Null); // so that the pipe never fills
                return;
            }
        }

        throw new InvalidOperationException($"Holdfast did not start: {await errors}");
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            _server.Kill(entireProcessTree: true);
            await _server.WaitForExitAsync();
            _server.Dispose();
        }

        _folder.Delete(recursive: true);
    }
}
