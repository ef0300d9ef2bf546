using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;
using Holdfast.Sessions;

namespace Holdfast.Proxy.Relaying;

/// <summary>What the parts of one client's <see cref="Relay"/> share.</summary>
internal sealed class RelayContext : IDisposable
{
    /// <summary>An instance answers within this time after its own wait is over. Its answer leaves less in doubt than the proxy's.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(3);

    private volatile RelayState _state;

    /// <param name="hasClosed">Whether the client has closed its side of the connection.</param>
    public RelayContext(ProxyServices services, ClientOutput output, Func<bool> hasClosed)
    {
        (Services, Output, HasClosed) = (services, output, hasClosed);
        Client = new(services.Limits.Buffers);
        Attempts = new(services.Pool);
    }

    public RelayState State => _state;

    public ProxyServices Services { get; }

    public ClientOutput Output { get; }

    public Func<bool> HasClosed { get; }

    public Burst Burst { get; } = new();

    public ClientState Client { get; }

    public Attempts Attempts { get; }

    /// <summary>What is left of the time that the pending commands may wait.</summary>
    public TimeSpan TimeLeft => Services.StorageWait - Services.Time.GetElapsedTime(Burst.ArrivedAt);

    public bool IsLate => TimeLeft <= TimeSpan.Zero;

    public bool IsOverdue => TimeLeft <= -s_grace;

    /// <summary>Whether a fence stops the writes of a link. An earlier process has ended, and its writes with it.</summary>
    public static bool HasFence(Link link, Instance instance) =>
        link.Process.Length > 0 && (!instance.IsCurrent(link) || instance.Report!.HasFences);

    /// <summary>Changes the state, unless the connection is closing.</summary>
    public void Become(RelayState next)
    {
        if (_state != RelayState.Closing)
        {
            Invariant.Check(_state.MayBecome(next));
            _state = next;
        }

        if (next == RelayState.Closing)
        {
            Output.Connection.Close();
        }
    }

    public void CloseIf(bool mustClose)
    {
        if (mustClose)
        {
            Become(RelayState.Closing);
        }
    }

    /// <summary>Lets the messages of a link go to the client.</summary>
    public void Listen(Link link) => link.OnMessage ??= push => Output.AddMessage(push.Span, Client.Handshake.IsResp3);

    public void Dispose() => Client.Dispose();
}
