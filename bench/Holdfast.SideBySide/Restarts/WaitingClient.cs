using System.Net.Sockets;

namespace Holdfast.SideBySide.Restarts;

/// <summary>Sends the commands of one page after another, and notes the longest time from the first attempt of a command to its reply.</summary>
/// <param name="keepsConnection">False to connect for each page, as PHP does.</param>
internal sealed class WaitingClient(int port, bool keepsConnection) : IDisposable
{
    public const string TtlSeconds = "3600";

    private static readonly TimeProvider s_time = TimeProvider.System;
    private static readonly TimeSpan s_giveUp = TimeSpan.FromMinutes(1);

    private BlockingRedis? _connection;

    public static TimeSpan BetweenPages { get; } = TimeSpan.FromMilliseconds(10);

    public static string Value { get; } = new('v', 1024);

    public TimeSpan LongestWait { get; private set; }

    public int Commands { get; private set; }

    /// <summary>Commands that were sent again, because their connection was closed.</summary>
    public int Repeated { get; private set; }

    public static string KeyOf(int session) => $"sess:{session:D32}";

    public void Run(int sessions, Random random, CancellationToken stop)
    {
        while (!stop.WaitHandle.WaitOne(BetweenPages))
        {
            var key = KeyOf(random.Next(sessions));
            Ask(Value, "GET", key);
            if (random.Next(10) == 0)
            {
                Ask("+OK", "SET", key, Value, "EX", TtlSeconds);
            }
            else
            {
                Ask(":1", "EXPIRE", key, TtlSeconds);
            }

            if (!keepsConnection)
            {
                Dispose();
            }
        }
    }

    public void Dispose()
    {
        _connection?.Dispose();
        _connection = null;
    }

    private void Ask(string expected, params string[] command)
    {
        var began = s_time.GetTimestamp();
        while (!TryAsk(expected, command))
        {
            Repeated++;
            if (s_time.GetElapsedTime(began) > s_giveUp)
            {
                throw new InvalidOperationException($"{command[0]} got no reply");
            }
        }

        Commands++;
        LongestWait = TimeSpan.FromTicks(Math.Max(LongestWait.Ticks, s_time.GetElapsedTime(began).Ticks));
    }

    private bool TryAsk(string expected, string[] command)
    {
        try
        {
            (_connection ??= new BlockingRedis(port)).Run(expected, command);
            return true;
        }
        catch (Exception closed) when (closed is IOException or SocketException)
        {
            Dispose();
            return false;
        }
    }
}
