using System.Text;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;

namespace Holdfast.Redis.Clients;

/// <summary>The fence of a connection from a proxy, and the goodbye that ends the connection.</summary>
/// <param name="name">The proxy has drawn it.</param>
internal sealed class ProxyLink(string name)
{
    /// <summary>A command that was on its way arrives within this time. A proxy looks for a goodbye before it sends a later one.</summary>
    private static readonly TimeSpan s_crossing = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_closeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A proxy waits longer than this before it gives up on a command.</summary>
    private static readonly TimeSpan s_shortPause = TimeSpan.FromMilliseconds(200);

    private Goodbye _goodbye = new(GoodbyeReason.Closing);

    public Fence Fence { get; } = new(Fence.KeyOf(name));

    /// <summary>Whether the proxy watches the instance through it. It then serves no client.</summary>
    public bool IsProbe { get; set; }

    public bool IsStoppedByFence => Fence is { IsRaised: true } or { Missed: not null };

    /// <summary>Whether a proxy has given up on the commands that have just arrived, as after a freeze of this process.</summary>
    /// <remarks>The check of the socket is a system call, which a busy link skips.</remarks>
    public static bool IsAbandoned(Client client) =>
        client.Link is not null && client.IdleTime > s_shortPause && client.Waiting.HasClosed;

    /// <summary>Notes the failure that ends the connection.</summary>
    /// <param name="inDoubt">As <see cref="Goodbye.InDoubt"/>.</param>
    /// <param name="isHopeless">Whether waiting would not help.</param>
    public void End(int inDoubt, in Reply error, bool isHopeless) =>
        _goodbye = Fence.Missed is { } needed
            ? new(GoodbyeReason.Late, inDoubt, needed)
            : new(
                isHopeless ? GoodbyeReason.Failure : GoodbyeReason.Outage,
                inDoubt,
                Error: Encoding.Latin1.GetString(error.Bytes.Span)
            );

    /// <summary>Any thread may call it.</summary>
    public void NoteDroppedSubscriber() => _goodbye = new(GoodbyeReason.Dropped);

    /// <summary>Sends the goodbye, and drops what still arrives. A close with unread bytes would reset the connection, and could lose it.</summary>
    /// <exception cref="IOException">The proxy is gone.</exception>
    public async Task SayGoodbyeAsync(Stream stream, TimeProvider time)
    {
        using CancellationTokenSource timeout = new(s_closeTimeout, time);
        var dropped = new byte[4096];
        try
        {
            await stream.WriteAsync(_goodbye.ToBytes(), timeout.Token);
            timeout.CancelAfter(s_crossing);
            if (await stream.ReadAsync(dropped, timeout.Token) > 0)
            {
                timeout.CancelAfter(s_closeTimeout);
                await stream.CopyToAsync(Stream.Null, dropped.Length, timeout.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The connection is idle, or the proxy hangs.
        }
    }
}
