using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Holdfast and a real <c>redis-server</c> get the same generated files and flags.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RedisConfigurationComparisonTests
{
    /// <summary>All causes for which Holdfast may refuse a generated configuration that Redis takes.</summary>
    private static readonly string[] s_causes =
    [
        "has a NUL byte",
        "has a carriage return",
        "has a line break",
        "does not end with a line feed",
        "is not valid UTF-8",
        "a password of 1 to 1024 bytes",
        "is a folder",
        "a folder of this pattern is missing",
        "has this very name",
        "would take the next flag",
        "user: Holdfast cannot honour this",
    ];

    [Fact]
    public Task A_configuration_means_the_same_as_to_Debians_Redis_or_is_refused_with_its_cause()
    {
        ForeignProgram.SkipUnlessInstalled("/usr/bin/redis-server");
        return CompareAsync("/usr/bin/redis-server");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public Task A_configuration_means_the_same_as_to_a_newer_Redis_or_is_refused_with_its_cause()
    {
        var program = Environment.GetEnvironmentVariable("HOLDFAST_TEST_NEWER_REDIS");
        Assert.SkipUnless(File.Exists(program), "HOLDFAST_TEST_NEWER_REDIS names no redis-server of version 7.4 or later");
        return CompareAsync(program);
    }

    private static async Task CompareAsync(string program)
    {
        var rounds = TestRun.Count(usual: 60, whenLong: 800, whenSoak: 10_000);
        Random seeds = new(TestRun.Seed);
        List<(string Kind, string Details)> differences = [];
        var served = 0;
        for (var round = 0; round < rounds; round++)
        {
            using GeneratedRedisConfiguration generated = new(seeds.Next());

            // In another locale, Redis 7.0 sorts the files of a pattern differently.
            using var redis = ForeignProgram.Start(
                generated.Folder,
                "sh",
                ["-c", """exec "$@" <"$0" """, generated.InputFile, program, .. generated.Arguments],
                ("LC_ALL", "C")
            );
            await using var client = await ConnectAsync(redis, generated.Socket);
            generated.AddByteOrderMarks();
            RedisLineReader read = new(generated.Arguments, new(() => RedisFile.Read(File.OpenRead(generated.InputFile))));
            var loaded = ConfigurationLoader.Load(
                "built-in",
                ContainerDefaults.OpenBuiltIn,
                new Dictionary<string, string>(),
                isContainer: true,
                redis: new(read, isContainer: true)
            );

            var messages = string.Join('\n', loaded.Errors.Concat(loaded.Warnings));
            var difference =
                messages.Contains(GeneratedRedisConfiguration.Secret, StringComparison.Ordinal) ? "a message has the password"
                : client is null ? (loaded.Errors.Count > 0 || IsHarmless(redis.Printed, read) ? null : "only Redis refuses it")
                : loaded.Errors.Count > 0 ? (loaded.Errors.Any(HasKnownCause) ? null : "only Holdfast refuses it")
                : await FindDifferenceAsync(client, loaded.Options);
            served += client is not null && loaded.Errors.Count == 0 ? 1 : 0;
            if (difference is not null)
            {
                differences.Add(
                    (difference, $"round {round}: {difference}\n{generated}\n{messages}\n{(client is null ? redis.Printed : "")}")
                );
            }
        }

        Assert.True(
            differences.Count == 0,
            $"{TestRun.Replay}: {string.Join(", ", differences.CountBy(one => one.Kind))}\n"
                + string.Join('\n', differences.DistinctBy(one => one.Kind).Select(one => one.Details))
        );
        TestContext.Current.TestOutputHelper?.WriteLine($"Both took {served} of {rounds} configurations.");
        Assert.True(served > rounds / 3, $"Both took only {served} of {rounds} configurations, so little was compared.");
    }

    private static bool HasKnownCause(string error) => s_causes.Any(cause => error.Contains(cause, StringComparison.Ordinal));

    /// <summary>Whether Redis has refused only a line that Holdfast does not use, because it tunes Redis or a later line replaces it.</summary>
    private static bool IsHarmless(string printed, RedisLineReader read)
    {
        var name = Regex.Match(printed, @">>> '\s*([\w-]+)").Groups[1].Value.ToLowerInvariant();
        return RedisTuning.Contains(name) || read.Lines.Count(line => line.Name == name) > 1;
    }

    /// <summary>Returns null if Redis has refused to start.</summary>
    private static async Task<RedisSocket?> ConnectAsync(ForeignProgram redis, string socket)
    {
        RedisSocket? client = null;
        await Eventually.TrueAsync(async () => redis.HasExited || await AnswersAsync(), "a Redis that answers or ends");
        if (client is null)
        {
            await redis.ExitCodeAsync(TestContext.Current.CancellationToken); // waits for the rest of its output
        }

        return client;

        async Task<bool> AnswersAsync()
        {
            try
            {
                client = await RedisSocket.ConnectAsync(new Uri($"unix://{socket}"));
                await client.AskAsync("PING");
            }
            catch (Exception failure) when (failure is SocketException or IOException)
            {
                await (client?.DisposeAsync() ?? default);
                client = null;
            }

            return client is not null;
        }
    }

    private static async Task<string?> FindDifferenceAsync(RedisSocket redis, HoldfastOptions options)
    {
        var isOpen = await redis.AskAsync("PING") == "+PONG\r\n";
        if (isOpen == options.RequiresLogin)
        {
            return isOpen ? "only Holdfast needs a password" : "only Redis needs a password";
        }

        if (
            options.Redis.Password is { } password
            && await redis.AskAsync("AUTH", Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(password))) != "+OK\r\n"
        )
        {
            return "the password is another one";
        }

        // With 'user default off', no password works. The only other user of a generated configuration then asks for the settings.
        if (!isOpen && options.Redis.Password is null)
        {
            if (await redis.AskAsync("AUTH", "default", GeneratedRedisConfiguration.Secret) == "+OK\r\n")
            {
                return "only Redis has a default user";
            }

            await redis.AskAsync("AUTH", "DEFAULT", GeneratedRedisConfiguration.Secret);
        }

        HoldfastOptions usual = new();
        var folder = await ForeignProgram.RunAsync(options.Storage.Embedded.Path, "pwd", "-P");
        (string Name, string Value)[] settings =
        [
            ("dir", folder.Printed.Trim()),
            ("timeout", $"{options.Redis.IdleTimeout.TotalSeconds}"),
            ("databases", $"{options.Redis.DatabaseCount}"),
            ("maxclients", $"{options.Limits.MaxConnections}"),
            (
                "unixsocketperm",
                options.Redis.SocketMode == usual.Redis.SocketMode
                    ? "0"
                    : Convert.ToString((int)options.Redis.SocketMode, 8).PadLeft(3, '0')
            ),
        ];
        foreach (var (name, value) in settings)
        {
            if (await redis.AskAsync("CONFIG", "GET", name) != RedisSocket.Encode(name, value))
            {
                return $"{name} is another one";
            }
        }

        return null;
    }
}
