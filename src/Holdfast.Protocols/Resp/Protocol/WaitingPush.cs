using System.Globalization;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>The push message that keeps a client from giving up on a command that waits.</summary>
/// <remarks>
/// A connection that uses subscriptions gets none, because redis-py reads each push there as a message, and fails. Pushes do not
/// help <c>redis.asyncio</c>, whose timeout covers the whole reply.
/// </remarks>
internal static class WaitingPush
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private static readonly byte[] s_push = ">1\r\n$16\r\nholdfast-waiting\r\n"u8.ToArray();

    /// <summary>
    /// Whether a library is known to skip an unknown push message. redis-py 8 does, and gives up after 5 seconds without one. go-redis 9.7
    /// would take it for the reply, and each later reply for that of another command.
    /// </summary>
    public static bool IsSkippedBy(string? library, string? version) =>
        library?.Split('(')[0] == "redis-py"
        && int.TryParse(version?.Split('.')[0], CultureInfo.InvariantCulture, out var major)
        && major >= 8;

    /// <summary>It never fails.</summary>
    public static async Task SendAsync(Stream stream)
    {
        try
        {
            await stream.WriteAsync(s_push);
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            // The connection finds that out when it sends its replies.
        }
    }
}
