using Holdfast.Acceptance.Programs;
using StackExchange.Redis;
using Xunit;

namespace Holdfast.Acceptance.Redis;

/// <summary>A real client library that is configured for Sentinel. All but StackExchange.Redis are in tests/drivers/sentinel.</summary>
internal sealed class SentinelClient(string library, string password, params int[] ports) : IAsyncDisposable
{
    private ForeignProgram? _program;
    private ConnectionMultiplexer? _inProcess;

    /// <summary>Stores a word, and waits until the client has done that. Unless it is null, the word before must be this one.</summary>
    public async Task StoreAsync(string word, string? previous)
    {
        await (
            library == "StackExchange.Redis" ? Eventually.TrueAsync(() => TryStoreAsync(word, previous), word) : SayAsync(word)
        );
        if (_program is { } program)
        {
            var expected = $"\n{word} after {previous}";
            await Eventually.TrueAsync(
                () => program.HasExited || program.Printed.Contains(expected, StringComparison.Ordinal),
                word
            );
            Assert.Contains(expected, program.Printed, StringComparison.Ordinal);
        }
    }

    /// <summary>Tells the program of a library to store a word, and does not wait.</summary>
    public async Task SayAsync(string word) => await (_program ??= await StartAsync()).SayAsync(word);

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(_program?.Printed ?? "");
        _program?.Dispose();
        await (_inProcess?.DisposeAsync() ?? default);
    }

    private async Task<ForeignProgram> StartAsync()
    {
        var folder = ForeignProgram.Folder("sentinel");
        var (program, file, requirement) = library switch
        {
            "ioredis" => ("node", "ioredis.js", ForeignProgram.RequireNodePackagesAsync(folder)),
            "redis-py" => (
                Application.Python,
                "redis_py.py",
                ForeignProgram.RequireAsync(Application.Python, "-c", "import redis")
            ),
            "Predis" => ("php", "predis.php", ForeignProgram.RequireAsync("php", "-r", "require 'Predis/Autoloader.php';")),
            _ => ("php", "symfony.php", Application.RequireSymfonyAsync()),
        };
        await requirement;
        return ForeignProgram.Start(folder, program, [file, password, .. ports.Select(port => $"{port}")]);
    }

    private async Task<bool> TryStoreAsync(string word, string? previous)
    {
        try
        {
            var sentinels = string.Join(',', ports.Select(port => $"127.0.0.1:{port}"));
            _inProcess ??= await ConnectionMultiplexer.ConnectAsync($"{sentinels},serviceName=mymaster,password={password}");
            string? before = await _inProcess.GetDatabase().StringSetAndGetAsync("word", word);
            return previous is null || before == previous || before == word; // an attempt that has timed out may have stored it
        }
        catch (Exception failure) when (failure is RedisException or RedisTimeoutException or ObjectDisposedException)
        {
            return false;
        }
    }
}
