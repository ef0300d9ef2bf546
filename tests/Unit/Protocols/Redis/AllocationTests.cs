using System.Net.Sockets;
using System.Text;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Bounds the memory that the commonest commands allocate, from the socket to the journal. Unlike a rate, it does not scatter.</summary>
/// <remarks>The count is that of the whole process, so no other test may run meanwhile.</remarks>
[CollectionDefinition(nameof(AllocationTests), DisableParallelization = true)]
[Collection(nameof(AllocationTests))]
public sealed class AllocationTests(ITestOutputHelper output)
{
    private const int Rounds = 12;
    private const int RequestsPerRound = 200;

    private static readonly string s_value = new('x', 1024);

    [Fact]
    public Task A_GET_allocates_little() => CheckAsync(mostBytes: 580, $"$1024\r\n{s_value}\r\n", "GET", "session");

    [Fact]
    public Task A_SET_allocates_little() => CheckAsync(mostBytes: 1800, "+OK\r\n", "SET", "session", s_value, "EX", "1800");

    private async Task CheckAsync(int mostBytes, string reply, params string[] command)
    {
        // .NET pools the states of async methods for each processor, so a request that changes processors allocates more by chance.
        using OneCore core = new();
        await using var server = await EmbeddedServer.StartAsync();
        await using var first = await server.ConnectAsync();
        await first.AskAsync("SET", "session", s_value);
        using TcpClient client = new(server.Server.RedisAddress!.Host, server.Server.RedisAddress.Port) { NoDelay = true };
        var (stream, request, answer) = (
            client.GetStream(),
            Encoding.ASCII.GetBytes(RedisSocket.Encode(command)),
            new byte[reply.Length]
        );

        // Timers and first uses allocate too, but not in each round.
        var least = long.MaxValue;
        for (var round = 0; round < Rounds; round++)
        {
            var before = GC.GetTotalAllocatedBytes(precise: true);
            for (var sent = 0; sent < RequestsPerRound; sent++)
            {
                stream.Write(request);
                stream.ReadExactly(answer);
            }

            least = Math.Min(least, (GC.GetTotalAllocatedBytes(precise: true) - before) / RequestsPerRound);
        }

        output.WriteLine($"{command[0]}: {least} bytes");
        Assert.Equal(reply, Encoding.ASCII.GetString(answer));
        Assert.InRange(least, 0, mostBytes);
    }
}
