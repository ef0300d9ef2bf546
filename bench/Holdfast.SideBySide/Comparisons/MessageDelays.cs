using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;
using Holdfast.SideBySide.Restarts;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>How long a message takes between two instances on PostgreSQL, and what the search for expired keys costs.</summary>
internal static class MessageDelays
{
    private const int Messages = 1000;
    private const int Writers = 32;

    private static readonly TimeSpan s_idle = TimeSpan.FromMinutes(1);

    public static async Task RunAsync(ComparisonRun run)
    {
        await using var starter = run.NewStarter();
        var keyFile = Path.Combine(starter.DataOf("keys"), "listing.key");
        await File.WriteAllTextAsync(keyFile, RandomNumberGenerator.GetHexString(64));
        var (build, listing, keys) = (run.Builds[0], $"listing.key_file: '{keyFile}'", run.Sizes[0]);

        Document document = new("Messages and key events", Machine.Describe(TimeProvider.System), Method(keys));
        using (PostgresServer server = new(starter.DataOf("postgres")))
        {
            await using var pair = run.NewStarter("pair");
            var one = await pair.HoldfastAsync(build with { Name = "one" }, Dialect.Redis, server.Url, listing);
            var other = await pair.HoldfastAsync(build with { Name = "other" }, Dialect.Redis, server.Url, listing);
            document.Table(
                "From PUBLISH to a subscriber of another instance",
                "site | median ms | p99 ms | longest ms | within 100 ms",
                [
                    Row("quiet", await MeasureAsync(one, other)),
                    Row("saturated with writes", await MeasureUnderLoadAsync(one, other, run.Sessions.Count)),
                ]
            );
        }

        var embedded = await starter.HoldfastAsync(build, Dialect.Redis, moreSettings: listing);
        RedisBenchmark.Fill(embedded, keys);
        await Task.Delay(s_idle, TimeProvider.System); // compactions
        document.Table(
            "An idle embedded store",
            "the event `expired` | processor seconds a minute",
            [$"off | {await MeasureIdleAsync(embedded, ""):F2}", $"on | {await MeasureIdleAsync(embedded, "Ex"):F2}"]
        );
        await run.SaveAsync("messages", document);
    }

    /// <summary>Returns the delays in milliseconds, in ascending order.</summary>
    private static async Task<double[]> MeasureAsync(Contestant from, Contestant to)
    {
        using BlockingRedis publisher = new(from.Port);
        using BlockingRedis subscriber = new(to.Port);

        // For a moment, the publisher's instance still counts the subscriber of an earlier run. So each run has its own channel.
        var channel = RandomNumberGenerator.GetHexString(8);
        subscriber.Subscribe(channel);
        var delays = new double[Messages];
        for (var index = 0; index < delays.Length; index++)
        {
            // Otherwise each message would leave right after a poll.
            await Task.Delay(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(30)), TimeProvider.System);
            var (text, began) = (index.ToString(CultureInfo.InvariantCulture), TimeProvider.System.GetTimestamp());
            publisher.Run(
                ":1",
                [
                    ["PUBLISH", channel, text],
                ]
            );
            subscriber.Hear(text);
            delays[index] = TimeProvider.System.GetElapsedTime(began).TotalMilliseconds;
        }

        return [.. delays.Order()];
    }

    private static async Task<double[]> MeasureUnderLoadAsync(Contestant from, Contestant to, int keys)
    {
        var measuring = Task.Run(() => MeasureAsync(from, to));
        RedisBenchmark load = new("set", keys, Writers);
        for (var round = 0; !measuring.IsCompleted; round++)
        {
            load.Run(from, TimeSpan.FromSeconds(5), round);
        }

        return await measuring;
    }

    private static async Task<double> MeasureIdleAsync(Contestant instance, string events)
    {
        using BlockingRedis client = new(instance.Port);
        client.Run(
            "+OK",
            [
                ["CONFIG", "SET", "notify-keyspace-events", events],
            ]
        );
        var before = instance.ProcessorTime;
        await Task.Delay(s_idle, TimeProvider.System);
        return (instance.ProcessorTime - before).TotalSeconds;
    }

    private static string Row(string site, double[] delays) =>
        $"{site} | {delays[Messages / 2]:F0} | {delays[Messages * 99 / 100]:F0} | {delays[^1]:F0} "
        + $"| {100.0 * delays.Count(delay => delay <= 100) / Messages:F1} %";

    private static string Method(int keys) =>
        $"""
            `bench/run messages`. Two instances share one PostgreSQL without a standby. A client of the first publishes {Messages:N0} messages,
            one at a time and after random pauses, and a client of the second hears them. For the second row, {Writers} clients of
            `redis-benchmark` send `SET` to the first as fast as it answers.

            The embedded store has `listing.key_file` and {keys:N0} keys with values of 1 KiB, none of which expires. Each row is one minute.
            """;
}
