using Holdfast.Limiting;

namespace Holdfast.Resp.Connections;

/// <summary>Decides whether the waiting commands of a client end when it closes its connection. Thread-safe.</summary>
/// <remarks>
/// A client that has given up must not write later. But its logout goes on: Rails gives up after a second, and still tells the user that
/// the logout has worked. Such a logout keeps its connection, so only a part of all connections may have one.
/// </remarks>
internal sealed class Departure(ClientConnection connection, Limits limits, Refusals refusals) : IDisposable
{
    private static readonly Refusal s_lostLogout = new(
        RefusalKind.Limit,
        "a delete was cancelled in an outage, because its client had left, and too many such deletes were waiting. It may have been a logout",
        "Give that application a longer timeout, or raise limits.max_connections and limits.max_connections_per_client."
    );

    private readonly Lock _lock = new();

    /// <summary>Null until a logout has asked for a place.</summary>
    private bool? _hasPlace;

    private volatile bool _hasHungUp;

    /// <summary>Whether the commands must not wait for the storage any longer. Ask only while they wait.</summary>
    public bool HasGivenUp()
    {
        if (!connection.Wire.HasClosed())
        {
            return false;
        }

        _hasHungUp |= connection.State == ConnectionState.Open; // the server's own stop also ends the input
        return !(connection.EndsWithLogouts && TryKeepPlace());
    }

    /// <summary>Tells the operator if the client has left while its commands waited. Call this at the end of the connection.</summary>
    /// <param name="library">What the client has sent with <c>CLIENT SETINFO</c>.</param>
    public void ReportHangUp(string? library)
    {
        if (_hasHungUp)
        {
            refusals.Report(ClientTimeouts.RefusalFor(library), connection.Address);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_hasPlace is true)
            {
                limits.LogoutsWithoutClient.Release();
            }

            _hasPlace = false;
        }
    }

    private bool TryKeepPlace()
    {
        lock (_lock)
        {
            if (_hasPlace is null && (_hasPlace = limits.LogoutsWithoutClient.TryTake()) is false)
            {
                refusals.Report(s_lostLogout, connection.Address);
            }

            return _hasPlace is true;
        }
    }
}
