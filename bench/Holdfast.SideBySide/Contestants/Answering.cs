using System.Net;
using System.Net.Sockets;

namespace Holdfast.SideBySide.Contestants;

/// <summary>Waits for a server that has begun to listen until it does its work, too.</summary>
internal static class Answering
{
    private static readonly TimeSpan s_between = TimeSpan.FromMilliseconds(2);

    /// <summary>Until a GET is answered with this status.</summary>
    /// <exception cref="OperationCanceledException">That took longer than the patience.</exception>
    public static async Task UntilAsync(string url, HttpStatusCode status, TimeSpan patience)
    {
        using var client = new HttpClient();
        using var end = new CancellationTokenSource(patience, TimeProvider.System);
        while (true)
        {
            using var answer = await client.GetAsync(new Uri(url), end.Token);
            if (answer.StatusCode == status)
            {
                return;
            }

            await Task.Delay(s_between, TimeProvider.System, end.Token);
        }
    }

    /// <summary>Until a Redis client's GET gets no error. Redis answers with one while it loads its data.</summary>
    /// <exception cref="OperationCanceledException">That took longer than the patience.</exception>
    public static async Task UntilGetAsync(int port, TimeSpan patience)
    {
        using var end = new CancellationTokenSource(patience, TimeProvider.System);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port, end.Token);
        using var replies = new StreamReader(client.GetStream());
        while (true)
        {
            await client.GetStream().WriteAsync("*2\r\n$3\r\nGET\r\n$6\r\nnobody\r\n"u8.ToArray(), end.Token);
            if (await replies.ReadLineAsync(end.Token) == "$-1")
            {
                return;
            }

            await Task.Delay(s_between, TimeProvider.System, end.Token);
        }
    }
}
