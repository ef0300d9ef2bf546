using System.Net;
using Holdfast.Operations;

namespace Holdfast.Redis.Clients;

/// <summary>What a connection remembers from one command to the next. Only commands that run alone change it.</summary>
/// <param name="counts">Counts the client until it is disposed.</param>
internal sealed class Client(ClientCounts counts, IPEndPoint? remote, Login login, SessionService sessions) : IDisposable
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

    public int Database { get; set; }

    public bool IsResp3 { get; set; }

    /// <summary>What the client calls itself; null for nothing.</summary>
    public string? Name { get; set; }

    public string? LibraryName { get; set; }

    public string? LibraryVersion { get; set; }

    /// <summary>The connection closes after the reply.</summary>
    public bool HasQuit { get; set; }

    public void Dispose()
    {
        Pending.Clear();
        counts.Remove();
    }
}
