using System.Net;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Protocols.Resp;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;
using Holdfast.Transactions.Requests;

namespace Holdfast.Protocols.Redis.Clients;

/// <summary>What a connection remembers from one command to the next. Only commands that run alone change it.</summary>
/// <param name="clients">The client leaves them when it is killed or disposed.</param>
public sealed class Client(
    ConnectedClients clients,
    ClientConnection connection,
    Login login,
    SessionService sessions,
    WaitingClient waiting
) : IRequester, IDisposable
{
    private readonly long _connected = sessions.Time.GetTimestamp();
    private long _active;
    private string? _proxiedAddress;
    private bool _hasWrittenSinceWait;

    /// <summary>The address under which it has last stored something. A proxy's link changes its client.</summary>
    private string? _storedAs;

    /// <summary>Different for each connection of the process.</summary>
    public long Id { get; } = clients.NextId();

    public ClientConnection Connection => connection;

    public IPEndPoint? Remote => connection.Wire.Remote as IPEndPoint;

    /// <summary>For the operator, such as "10.0.0.5" or "10.0.0.5 through the proxy 10.0.0.9".</summary>
    public string Address => _proxiedAddress ?? connection.Address;

    public string Origin
    {
        get
        {
            login.TryFindCaller(out var caller);
            return Origins.Of(caller, Address);
        }
    }

    public ConnectionNotes Notes { get; } = new();

    /// <summary>The user of its process, if it is on the Unix socket and the system tells.</summary>
    public uint? UnixUser { get; } = ClientSockets.UserOf(connection.Wire.Socket);

    public TimeSpan Age => sessions.Time.GetElapsedTime(_connected);

    /// <summary>Since the start of its last command.</summary>
    public TimeSpan IdleTime => sessions.Time.GetElapsedTime(Math.Max(_connected, _active));

    /// <summary>The names are from the table of commands, and null for one that it does not have.</summary>
    public (string? Name, string? Subcommand) LastCommand { get; private set; }

    public Login Login => login;

    public PendingTransaction Pending { get; } = new(sessions);

    public WaitingClient Waiting => waiting;

    public Inbox Inbox => field ?? Interlocked.CompareExchange(ref field, new(this, sessions), null) ?? field;

    /// <summary>Whether it has subscriptions in version 2 of the protocol, and so may send only a few commands.</summary>
    public bool IsOnlySubscriber => !HasAskedForResp3 && Inbox.IsSubscribed;

    public PendingReplies Replies => field ?? Interlocked.CompareExchange(ref field, new(this, clients.Waiting), null) ?? field;

    public Dialect Dialect { get; set; } = Dialect.Plain;

    /// <summary>Negative after a refused SELECT.</summary>
    public int Database { get; set; }

    public bool IsResp3 { get; set; }

    /// <summary>The version on the wire. A script changes <see cref="IsResp3"/> while it runs.</summary>
    public bool HasAskedForResp3 { get; set; }

    /// <summary>What the client calls itself; null for nothing.</summary>
    public string? Name { get; set; }

    public string? LibraryName { get; set; }

    public string? LibraryVersion { get; set; }

    /// <summary>Whether it has ever sent a command about subscriptions, even one that still waits.</summary>
    public bool UsesSubscriptions { get; set; }

    /// <summary>Whether it gets a <see cref="WaitingPush"/>.</summary>
    public bool SkipsPushes =>
        !Dialect.HasStrictFraming
        && HasAskedForResp3
        && !UsesSubscriptions
        && WaitingPush.IsSkippedBy(LibraryName, LibraryVersion);

    /// <summary>The primary that took the first of the writes about which a WAIT asks. Null before any write.</summary>
    public string? WrittenTo { get; private set; }

    public void NoteWrite()
    {
        if (!_hasWrittenSinceWait)
        {
            (WrittenTo, _hasWrittenSinceWait) = (sessions.Store.Capabilities.Replicas?.Primary ?? "", true);
        }
    }

    public void NoteStored()
    {
        if (_storedAs != Address)
        {
            sessions.Refusals.Writers.NoteStored(_storedAs = Address);
        }
    }

    /// <summary>Until the next write, a further WAIT asks about the same writes.</summary>
    public void NoteWait() => _hasWrittenSinceWait = false;

    /// <param name="address">The address of the proxy's client; null on a Unix socket.</param>
    public void NameProxiedClient(IPAddress? address) =>
        _proxiedAddress = address is null ? null : $"{Refusals.NameOf(address)} through the proxy {connection.Address}";

    public void NoteCommand(string? name, string? subcommand, long timestamp) =>
        (LastCommand, _active) = ((name, subcommand), timestamp);

    /// <summary>Closes the connection before its next command. Any thread may call it. Returns false if the client was gone.</summary>
    public bool Kill()
    {
        var wasConnected = clients.Remove(this);
        connection.Close();
        waiting.Stop();
        return wasConnected;
    }

    /// <summary>As RESET.</summary>
    public void Reset()
    {
        Pending.Clear();
        Inbox.Dispose();
        login.LogOut();
        (WrittenTo, _hasWrittenSinceWait) = (null, false);
        Notes.Load = null;
        (Database, IsResp3, HasAskedForResp3, Name) = (0, false, false, null);
    }

    public void Dispose()
    {
        Pending.Clear();
        Inbox.Dispose();
        clients.Remove(this);
    }
}
