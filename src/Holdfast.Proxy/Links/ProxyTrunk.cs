using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Trunks;

namespace Holdfast.Proxy.Links;

/// <summary>The proxy's side of a <see cref="Trunk"/>. It closes with its last link. Thread-safe.</summary>
internal sealed class ProxyTrunk
{
    private const int ReceiveBytes = 32 * 1024;

    /// <summary>Shorter than the time after which a relay gives a link up.</summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromMilliseconds(200);

    private readonly Stream _stream;
    private readonly Func<bool> _hasClosed;
    private readonly TimeProvider _time;
    private readonly Trunk _trunk;
    private long _receivedAt;
    private volatile bool _isRetired;

    /// <param name="stream">The instance has agreed to a trunk on it.</param>
    /// <param name="hasClosed">Whether the instance has closed the connection, also if that is still unread.</param>
    public ProxyTrunk(Stream stream, Func<bool> hasClosed, TimeProvider time)
    {
        (_stream, _hasClosed, _time, _receivedAt) = (stream, hasClosed, time, time.GetTimestamp());
        _trunk = new(stream, stream.Dispose) { Closed = NoteClosed };
        _ = ReceiveAsync();
    }

    public bool TakesLinks => !_isRetired && !_hasClosed();

    /// <summary>Returns null if the trunk has ended.</summary>
    public Wire? TryOpen(string name) =>
        _trunk.TryOpen() is { } link ? new(link, () => link.HasInput || _isRetired || _hasClosed(), name) : null;

    public void CloseIfUnused()
    {
        if (_trunk.TryEndUnused())
        {
            _ = _trunk.CloseAsync(_time);
        }
    }

    /// <summary>A relay repeats its commands on a new link if the old one is silent, as behind a firewall. That link needs a new connection.</summary>
    private void NoteClosed(LinkStream link)
    {
        if (link.IsUnanswered && _time.GetElapsedTime(Volatile.Read(ref _receivedAt)) >= s_silence)
        {
            _isRetired = true; // its other links go on
        }

        CloseIfUnused();
    }

    private async Task ReceiveAsync()
    {
        var buffer = new byte[ReceiveBytes];
        try
        {
            while (await _stream.ReadAsync(buffer) is > 0 and var count)
            {
                Volatile.Write(ref _receivedAt, _time.GetTimestamp());
                _trunk.Receive(buffer.AsSpan(0, count));
                _trunk.Deliver();
            }
        }
        catch (Exception failure) when (ClientConnection.IsDisconnect(failure))
        {
            // Each link reports the end to its relay.
        }
        finally
        {
            await _stream.DisposeAsync();
            _trunk.End();
        }
    }
}
