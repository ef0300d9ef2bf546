using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary>Sessions that nobody uses during a move. Each has a value of its own, and nine in ten have an end.</summary>
internal sealed class IdleSessions(int count)
{
    private const int LifeSeconds = 86_400;
    private const int Connections = 8;
    private const int Batch = 64;

    public Task FillAsync(Uri store) =>
        SendAsync(
            store,
            number =>
                HasEnd(number)
                    ? ["SET", KeyOf(number), ValueOf(number), "EX", $"{LifeSeconds}"]
                    : ["SET", KeyOf(number), ValueOf(number)],
            (_, reply) => Assert.Equal(Moves.Ok, reply)
        );

    /// <summary>Reads every value, and every hundred and first life.</summary>
    public async Task CheckAsync(Uri store)
    {
        await SendAsync(
            store,
            number => ["GET", KeyOf(number)],
            (number, reply) => Assert.Equal(Moves.Bulk(ValueOf(number)), reply)
        );
        await SendAsync(store, number => ["TTL", KeyOf(number)], CheckLife, step: 101);

        static void CheckLife(int number, string reply)
        {
            var seconds = int.Parse(reply[1..^2], System.Globalization.CultureInfo.InvariantCulture);
            Assert.True(
                HasEnd(number) ? seconds is > LifeSeconds / 2 and <= LifeSeconds : seconds == -1,
                $"{number} lives {seconds} s"
            );
        }
    }

    private static bool HasEnd(int number) => number % 10 != 0;

    private static string KeyOf(int number) => $"idle:{number}";

    private static string ValueOf(int number) => $"{number * 2_654_435_761L:x}".PadRight(100, (char)('a' + (number % 26)));

    private Task SendAsync(Uri store, Func<int, string[]> commandOf, Action<int, string> check, int step = 1) =>
        Task.WhenAll(
            Enumerable
                .Range(0, Connections)
                .Select(async connection =>
                {
                    await using var client = await RedisSocket.ConnectAsync(store);
                    var own = Enumerable
                        .Range(0, count)
                        .Where(number => number % step == 0 && number % Connections == connection);
                    foreach (var numbers in own.Chunk(Batch))
                    {
                        await client.SendAsync(string.Concat(numbers.Select(number => RedisSocket.Encode(commandOf(number)))));
                        foreach (var number in numbers)
                        {
                            check(number, await client.ReadReplyAsync());
                        }
                    }
                })
        );
}
