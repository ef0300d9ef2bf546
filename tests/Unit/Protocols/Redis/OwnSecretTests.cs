using Holdfast.Engines.Embedded;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Listing in a store that has started in place of Redis.</summary>
public sealed class OwnSecretTests : IDisposable
{
    private const string OneKey = "*1\r\n$7\r\nsession\r\n";

    private readonly TemporaryFolder _folder = new();

    private string Secret => _folder.Combine("data/LISTING");

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_new_store_lists_its_keys_also_while_its_secret_moves_away()
    {
        await AskAsync(inPlaceOfRedis: true, keyFile: null, "SET", "session", "in");
        var named = _folder.Write("listing.key", new string('k', 64));

        var later = await AskAsync(inPlaceOfRedis: false, keyFile: null, "KEYS", "*");
        var moving = await AskAsync(inPlaceOfRedis: true, named, "KEYS", "*");

        Assert.Equal((OneKey, OneKey), (later.Reply, moving.Reply));
        Assert.Contains("whoever has this folder can read the sessions", later.Status);
        Assert.Contains("still lies beside the data", moving.Status);
    }

    [Fact]
    public async Task An_existing_store_gets_no_secret()
    {
        await AskAsync(inPlaceOfRedis: false, keyFile: null, "SET", "session", "in");

        Assert.StartsWith("-ERR", (await AskAsync(inPlaceOfRedis: true, keyFile: null, "KEYS", "*")).Reply);
        Assert.False(File.Exists(Secret));
    }

    [Fact]
    public async Task A_backup_leaves_the_secret_out()
    {
        await AskAsync(inPlaceOfRedis: true, keyFile: null, "SET", "session", "in");
        await using var store = EmbeddedSessionStore.Open(
            new() { Path = _folder.Combine("data"), MinFreeBytes = 0 },
            TimeProvider.System,
            NullLogger<EmbeddedSessionStore>.Instance
        );

        await store.BackupAsync(_folder.Combine("backup"), _ => { }, default);

        var secret = await File.ReadAllBytesAsync(Secret);
        var files = Directory.GetFiles(_folder.Combine("backup"), "*", SearchOption.AllDirectories);
        Assert.NotEmpty(files);
        Assert.DoesNotContain(files, file => File.ReadAllBytes(file).AsSpan().IndexOf(secret) >= 0);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task With_a_password_a_copy_of_the_folder_lists_no_keys()
    {
        await AskAsync(inPlaceOfRedis: true, keyFile: null, "SET", "session", "in");

        var sealing = await AskWithPasswordAsync("first password", "KEYS", "*");
        var again = await AskWithPasswordAsync("first password", "KEYS", "*");
        var thief = await AskAsync(inPlaceOfRedis: true, keyFile: null, "KEYS", "*");

        Assert.Equal((OneKey, OneKey), (sealing, again));
        Assert.StartsWith("-ERR", thief.Reply);
        Assert.Equal("*0\r\n", await AskWithPasswordAsync("the thief's own", "KEYS", "*"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_changed_password_logs_nobody_out_and_the_old_one_brings_the_names_back()
    {
        await AskWithPasswordAsync("first password", "MSET", "session", "in", "other", "in");

        Assert.Equal("$2\r\nin\r\n", await AskWithPasswordAsync("second password", "GET", "other"));
        Assert.DoesNotContain("session", await AskWithPasswordAsync("second password", "KEYS", "*"));
        Assert.Equal(OneKey, await AskWithPasswordAsync("first password", "KEYS", "sess*"));
    }

    [Fact]
    public async Task A_damaged_secret_does_not_stop_the_start()
    {
        await AskAsync(inPlaceOfRedis: true, keyFile: null, "SET", "session", "in");
        await File.WriteAllTextAsync(Secret, "half");

        Assert.Equal("$2\r\nin\r\n", (await AskAsync(inPlaceOfRedis: true, keyFile: null, "GET", "session")).Reply);
    }

    private async Task<string> AskWithPasswordAsync(string password, params string[] command)
    {
        await using var server = await EmbeddedServer.StartAsync(options =>
        {
            (options.Storage.Embedded.Path, options.Storage.Embedded.ListsByDefault) = (_folder.Combine("data"), true);
            (options.Redis.Password, options.ListingKeyFile) = (password, null);
        });
        await using var client = await server.ConnectAsync();
        Assert.Equal("+OK\r\n", await client.AskAsync("AUTH", password));
        return await client.AskAsync(command);
    }

    private async Task<(string Reply, string Status)> AskAsync(bool inPlaceOfRedis, string? keyFile, params string[] command)
    {
        await using var server = await EmbeddedServer.StartAsync(options =>
        {
            (options.Storage.Embedded.Path, options.Storage.Embedded.ListsByDefault) = (_folder.Combine("data"), inPlaceOfRedis);
            options.ListingKeyFile = keyFile;
        });
        await using var client = await server.ConnectAsync();
        return (await client.AskAsync(command), await server.ReadStatusAsync());
    }
}
