namespace Holdfast.Engines.Cassandra.Cql.Connections;

/// <summary>
/// Decides when requests share one send, like Nagle's algorithm in TCP. While two recent requests have no response, further
/// requests wait. A response or the next tick sends them together.
/// </summary>
/// <remarks>
/// A request can wait for one more round trip, but a send for each request costs 27 % more processor time at full load. A pool
/// thread that sends after a moment costs as much as it saves. Signalling the socket thread depends on .NET's internals.
/// </remarks>
internal sealed class WriteCoalescing
{
    /// <summary>With 1, a single slow request would delay the others.</summary>
    private const int DelayFrom = 2;

    /// <summary>Missing responses are ignored after this time since the last send. They may never come.</summary>
    private static readonly TimeSpan s_recent = TimeSpan.FromMilliseconds(3);

    private int _expectedResponses;
    private int _waiting;
    private TimeSpan _lastSend;

    /// <summary>True while requests wait to be sent.</summary>
    public bool HasWaiting => _waiting > 0;

    /// <summary>Counts a request. Returns true if the request may wait, or false if the output must be sent now.</summary>
    public bool TryDelay(TimeSpan now)
    {
        _waiting++;
        return ExpectedAt(now) >= DelayFrom;
    }

    public void Sent(TimeSpan now)
    {
        _expectedResponses = ExpectedAt(now) + _waiting;
        _waiting = 0;
        _lastSend = now;
    }

    /// <summary>Counts a response. Returns true if requests must not wait any longer.</summary>
    public bool Received()
    {
        _expectedResponses = Math.Max(0, _expectedResponses - 1);
        return _expectedResponses < DelayFrom;
    }

    private int ExpectedAt(TimeSpan now) => now - _lastSend < s_recent ? _expectedResponses : 0;
}
