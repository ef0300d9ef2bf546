using System.Net;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;

namespace Holdfast.Proxy.Links;

/// <summary>A connection to an instance, which serves one client at a time. It adds the proxy's greeting, own commands and goodbye.</summary>
public sealed class Link(Wire wire, BufferBudget budget) : RespClient(wire.Stream, budget)
{
    private int _ownReplies;
    private uint _attempts;
    private IPAddress? _client;
    private bool _hasAskedForLoads;

    /// <summary>The name of its fence.</summary>
    public string Name => wire.Name;

    /// <summary>As <see cref="InstanceReport.Process"/>.</summary>
    public string Process { get; private set; } = "";

    public Goodbye? Goodbye { get; private set; }

    /// <summary>What the instance knows of the page of this link's client, as of the last reply.</summary>
    public SessionLoad? Load { get; private set; }

    /// <summary>Gets each message that <see cref="TryRead"/> meets. Null until the link has a subscription.</summary>
    public Action<ReadOnlyMemory<byte>>? OnMessage { get; set; }

    /// <summary>Waits for the connection, and introduces the link to its instance.</summary>
    /// <exception cref="IOException">No instance answers there.</exception>
    public static async Task<Link> OpenAsync(Task<Wire> connecting, BufferBudget budget, CancellationToken cancellationToken)
    {
        Link link = new(await connecting, budget);
        try
        {
            link.Process = await Greeting.ExchangeAsync(link, cancellationToken);
            return link;
        }
        catch
        {
            link.Dispose();
            throw;
        }
    }

    /// <summary>Whether a link without commands under way can take one.</summary>
    /// <param name="asksSocket">True to look for an end that has arrived since the last reply. That is a system call.</param>
    public bool IsOpen(bool asksSocket) =>
        !HasEnded && (OnMessage is not null || (!HasUnreadBytes && !(asksSocket && wire.HasInput())));

    /// <summary>Adds a command of the proxy, before any of a client. Its OK is skipped, and any other reply ends the link.</summary>
    public void AddOwn(Arguments command)
    {
        Add(command);
        _ownReplies++;
    }

    /// <summary>Makes the instance forget the last client.</summary>
    public void Reset()
    {
        Rest();
        AddOwn(ProxyProtocol.Reset);
        Load = null;
    }

    /// <summary>Returns the number for the next <see cref="Receipt"/>, which is never 0.</summary>
    public uint NumberAttempt() => _attempts = (_attempts % uint.MaxValue) + 1;

    /// <summary>Sends the client's address if the address has changed. This travels with the next command.</summary>
    public void NameClient(IPAddress? address)
    {
        if (!Equals(address, _client))
        {
            AddOwn(ProxyProtocol.Client(_client = address));
        }
    }

    /// <summary>Sends the instance which session the client's page has read, if that is news to the instance. The message travels with the next command.</summary>
    /// <param name="report">The last one of the link's instance.</param>
    public void TellLoad(SessionLoad? load, InstanceReport? report)
    {
        if (_hasAskedForLoads ? load != Load : report is { ReportsLoads: true } && report.Process == Process)
        {
            AddOwn(LoadReport.ToCommand(load));
            (Load, _hasAskedForLoads) = (load, true);
        }
    }

    /// <summary>Skips push messages, and the replies to the proxy's own commands.</summary>
    public override bool TryRead(out ReadOnlyMemory<byte> reply)
    {
        while (base.TryRead(out reply))
        {
            switch (reply.Span[0])
            {
                case (byte)'>' when Goodbye.Parse(reply.Span) is { } goodbye:
                    Goodbye = goodbye;
                    End(State.Closed, ClosedByServer);
                    break;
                case (byte)'>' when LoadReport.IsPush(reply.Span):
                    Load = LoadReport.FromPush(reply.Span);
                    break;
                case (byte)'>':
                    OnMessage?.Invoke(reply);
                    break;
                case var _ when _ownReplies == 0:
                    return true;
                case (byte)'+':
                    _ownReplies--;
                    break;
                default:
                    End(State.Aborted, "it has refused a command of the proxy");
                    break;
            }
        }

        return false;
    }
}
