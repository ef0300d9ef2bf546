using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;
using Holdfast.Storage;

namespace Holdfast.Proxy.Relaying;

/// <summary>What the parts of one client's <see cref="Relay"/> share.</summary>
internal sealed class RelayContext(ProxyServices services, ClientConnection connection) : IDisposable
{
    /// <summary>An instance answers within this time after its own wait is over. Its answer leaves less in doubt than the proxy's.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(3);

    private volatile RelayState _state;

    public RelayState State => _state;

    public ProxyServices Services => services;

    public ClientConnection Connection => connection;

    /// <inheritdoc cref="ClientConnection.HasGivenUp"/>
    public bool HasGivenUp() => connection.HasGivenUp();

    public Burst Burst { get; } = new();

    public ClientState Client { get; } = new(services.Limits.Buffers);

    public Attempts Attempts { get; } = new(services.Pool);

    /// <summary>What is left of the time that the pending commands may wait.</summary>
    public TimeSpan TimeLeft => Services.StorageWait - Services.Time.GetElapsedTime(Burst.ArrivedAt);

    public bool IsLoggedIn => HasSentLogin && !(services.Pool.NeedsLogin && Client.IsProvisional);

    /// <summary>As <see cref="IsLoggedIn"/>, but also true while no instance has been able to check the password.</summary>
    public bool HasSentLogin => !services.Pool.NeedsLogin || Client.Handshake.Token is not null;

    /// <summary>Whether the client waits for a step of its handshake that no instance can answer now.</summary>
    public bool NeedsProvisionalReply =>
        services.Pool.Best >= InstanceState.Silent
        && services.Time.GetElapsedTime(Burst.ArrivedAt) >= ProvisionalReplies.Delay
        && Client is { IsInTransaction: false, IsSubscribed: false }
        && Burst.Pending is [{ Error: null } only]
        && ProvisionalReplies.For(only.Arguments, Client.Handshake) is not null;

    public bool IsLate => TimeLeft <= TimeSpan.Zero;

    public bool IsOverdue => TimeLeft <= -s_grace;

    /// <summary>Whether a fence stops the writes of a link. An earlier process has ended, and its writes with it.</summary>
    public static bool HasFence(Link link, ProxiedInstance instance) => !instance.IsCurrent(link) || instance.Report!.HasFences;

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
            connection.Close();
        }
    }

    /// <summary>Tells the status, which a client without a login must not change.</summary>
    public void Note(ClientFailure failure)
    {
        if (IsLoggedIn)
        {
            services.Failures.Note(failure);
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
    public void Listen(Link link) =>
        link.OnMessage ??= push => connection.Output.WriteMessage(push.Span, Client.Handshake.IsResp3);

    public void Dispose()
    {
        if (connection.HasHungUp)
        {
            services.Refusals.Report(ClientTimeouts.RefusalFor(Burst.SentLibrary), connection.Address);
        }

        Client.Dispose();
    }
}
