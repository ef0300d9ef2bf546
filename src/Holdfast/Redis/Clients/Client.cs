using System.Globalization;
using System.Net;
using Holdfast.Operations;
using Holdfast.Operations.Waiting;

namespace Holdfast.Redis.Clients;

/// <summary>What a connection remembers from one command to the next. Only commands that run alone change it.</summary>
/// <param name="counts">Counts the client until it is disposed.</param>
internal sealed class Client(ClientCounts counts, IPEndPoint? remote, Login login, SessionService sessions, WaitingClient waiting)
    : IDisposable
{
    private readonly long _connected = sessions.Time.GetTimestamp();

    /// <summary>Different for each connection of the process.</summary>
    public long Id { get; } = counts.Add();

    public IPEndPoint? Remote => remote;

    /// <summary>For the log.</summary>
    public string Address => field ??= Refusals.NameOf(remote?.Address);

    public TimeSpan Age => sessions.Time.GetElapsedTime(_connected);

    public Login Login => login;

    public PendingTransaction Pending { get; } = new(sessions);

    public WaitingClient Waiting => waiting;

    public int Database { get; set; }

    public bool IsResp3 { get; set; }

    /// <summary>The version on the wire. A script changes <see cref="IsResp3"/> while it runs.</summary>
    public bool HasAskedForResp3 { get; set; }

    /// <summary>What the client calls itself; null for nothing.</summary>
    public string? Name { get; set; }

    public string? LibraryName { get; set; }

    public string? LibraryVersion { get; set; }

    /// <summary>
    /// Whether it is known to skip an unknown push message. redis-py 8 does, and gives up after 5 seconds without one. go-redis 9.7 would
    /// take it for the reply, and each later reply for that of another command.
    /// </summary>
    public bool SkipsPushes =>
        HasAskedForResp3
        && LibraryName?.Split('(')[0] == "redis-py"
        && int.TryParse(LibraryVersion?.Split('.')[0], CultureInfo.InvariantCulture, out var major)
        && major >= 8;

    /// <summary>The connection closes after the reply.</summary>
    public bool HasQuit { get; set; }

    public void Dispose()
    {
        Pending.Clear();
        counts.Remove();
    }
}
