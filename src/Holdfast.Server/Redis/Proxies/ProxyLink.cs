using System.Text;
using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Redis.Proxies;

/// <summary>This folder: the instance's side of the <see cref="ProxyProtocol"/>. The rest of the server sees it as a <see cref="Dialect"/>.</summary>
/// <param name="name">The proxy has drawn it.</param>
internal sealed class ProxyLink(string name, LinkInput input, TimeProvider time) : Dialect
{
    /// <summary>A command that was on its way arrives within this time. A proxy looks for a goodbye before it sends a later one.</summary>
    private static readonly TimeSpan s_crossing = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_closeTimeout = TimeSpan.FromSeconds(2);

    private Goodbye _goodbye = new(GoodbyeReason.Closing);

    public string Name => name;

    public Fence Fence { get; } = new(Fence.KeyOf(name));

    /// <summary>Whether the proxy watches the instance through it. It then serves no client.</summary>
    public bool IsProbe { get; set; }

    public override Via Via => Via.Proxy;

    public override bool IsMonitor => IsProbe;

    public override bool FailsOver => true;

    public override bool HasStrictFraming => true;

    public override bool HasCancelledWrites => Fence is { IsRaised: true } or { Missed: not null };

    public override bool Admits(Arguments command, ref long arrivedAt) => input.Admits(command, ref arrivedAt);

    public override bool AdmitsSkipped() => input.AdmitsNext();

    /// <summary>True if another instance might serve the command.</summary>
    public override bool TakesBack(Exception? failure) =>
        failure switch
        {
            null => false,
            CommandException error => error.Outcome == Outcome.Unavailable,
            OperationException error => error.Outcome is Outcome.Unavailable or Outcome.Damaged or Outcome.Fault,
            _ => true,
        };

    public override void HandBack(int inDoubt, in Reply error, bool isPermanent) =>
        _goodbye = Fence.Missed is { } needed
            ? new(GoodbyeReason.Late, inDoubt, needed)
            : new(
                isPermanent ? GoodbyeReason.Failure : GoodbyeReason.Outage,
                inDoubt,
                Error: Encoding.Latin1.GetString(error.Bytes.Span)
            );

    /// <summary>After a closed connection, the proxy would subscribe again, and hide the loss from its client.</summary>
    public override void DropSubscriber(Action abort) => _goodbye = new(GoodbyeReason.Dropped);

    /// <summary>Sends the goodbye, and drops what still arrives. A close with unread bytes would reset the connection, and could lose it.</summary>
    /// <exception cref="IOException">The proxy is gone.</exception>
    public override async Task EndAsync(Stream stream)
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
