using System.Net;
using Holdfast.Operations;
using Holdfast.Operations.Waiting;
using Holdfast.Redis.Protocol;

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

    /// <summary>The user of its process, if it is on the Unix socket and the system tells.</summary>
    public uint? UnixUser { get; set; }

    public TimeSpan Age => sessions.Time.GetElapsedTime(_connected);

    public Login Login => login;

    public PendingTransaction Pending { get; } = new(sessions);

    public WaitingClient Waiting => waiting;

    /// <summary>Null unless the connection comes from a proxy.</summary>
    public ProxyLink? Link
    {
        get;
        set => (field, waiting.Fence) = (value, value?.Fence);
    }

    public int Database { get; set; }

    public bool IsResp3 { get; set; }

    /// <summary>The version on the wire. A script changes <see cref="IsResp3"/> while it runs.</summary>
    public bool HasAskedForResp3 { get; set; }

    /// <summary>What the client calls itself; null for nothing.</summary>
    public string? Name { get; set; }

    public string? LibraryName { get; set; }

    public string? LibraryVersion { get; set; }

    /// <summary>Whether it gets a <see cref="WaitingPush"/>. A proxy sends its own.</summary>
    public bool SkipsPushes => Link is null && HasAskedForResp3 && WaitingPush.IsSkippedBy(LibraryName, LibraryVersion);

    /// <summary>The connection closes after the reply.</summary>
    public bool HasQuit { get; set; }

    /// <summary>As RESET.</summary>
    public void Reset()
    {
        Pending.Clear();
        login.LogOut();
        (Database, IsResp3, HasAskedForResp3, Name) = (0, false, false, null);
    }

    public void Dispose()
    {
        Pending.Clear();
        counts.Remove();
    }
}
