using System.Net.Sockets;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Transport;

namespace Holdfast.Engines.Cassandra.Cql.Connections;

/// <summary>
/// One connection to a coordinator: its output, and the requests that wait for a response. Invalid data from the server ends the connection.
/// </summary>
/// <remarks>The transport calls the members of <see cref="ITransportHandler"/>, which enter the cluster's lock. The lock must be held for all others.</remarks>
internal sealed class CqlConnection : ITransportHandler, IDeferredAction
{
    /// <summary>So many responses are handled before the lock is released.</summary>
    private const int ResponsesAtOnce = 16;

    private readonly ClusterLock _core;
    private readonly ConnectionOptions _options;
    private readonly IConnectionOwner _owner;
    private readonly EnvelopeReader _reader;
    private readonly StreamIdTable<PendingResponse> _streams;
    private readonly CqlOutput _unframed = new();
    private readonly WriteCoalescing _coalescing = new();
    private readonly PendingPrepares _preparations;
    private volatile ITransportConnection? _transport;
    private Heartbeat? _heartbeat;
    private TimeSpan _lastAbandoned;
    private string? _closeReason;
    private bool _isFlushDeferred;
    private bool _usesSegments;

    public CqlConnection(ClusterLock core, ConnectionOptions options, ConnectionPurpose purpose, IConnectionOwner owner)
    {
        _core = core;
        _options = options;
        _owner = owner;
        Purpose = purpose;
        _reader = new EnvelopeReader(CqlClusterOptions.EnvelopeBytesMax);
        _streams = new StreamIdTable<PendingResponse>(options.Cluster.InFlightMax + StreamIdTable<PendingResponse>.OrphansMax, hasReserve: true);
        Handshake = new ConnectionHandshake(this, options, owner);
        LastHeard = core.Now;
        _preparations = new PendingPrepares(this, core, options);
        Prepared = new PreparedStatement?[options.Statements.Count];
    }

    public ConnectionPurpose Purpose { get; }

    public ConnectionHandshake Handshake { get; }

    public ProtocolVersion Version => Purpose.Version;

    /// <summary>TCP is connected, and TLS where it is used.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>The handshake is done, and the connection is not closed.</summary>
    public bool IsReady { get; private set; }

    public bool IsClosed => _closeReason is not null;

    /// <summary>The host's id, known once the connection is ready.</summary>
    public HostId Host { get; set; }

    /// <summary>By the statement's number.</summary>
    public PreparedStatement?[] Prepared { get; }

    public int InFlight => _streams.InFlight;

    /// <summary>Requests that were given up and whose response has not come.</summary>
    public int Orphans => _streams.Orphans;

    /// <summary>Requests that the server works on. Orphans count for a while: later, their response will not come any more.</summary>
    public int Load => _streams.InFlight + (_core.Now - _lastAbandoned < ConnectionOptions.OrphanWorksFor ? _streams.Orphans : 0);

    /// <summary>When the last response came. Before that, when the connection opened or the attempt began.</summary>
    public TimeSpan LastHeard { get; private set; }

    /// <summary>True while one more request may be written.</summary>
    public bool HasRoom => IsReady && _streams.InFlight < _options.Cluster.InFlightMax && Output.Length < CqlClusterOptions.OutputBytesMax;

    /// <summary>True while a write that must prove a quorum may be written, also above the in-flight limit.</summary>
    public bool HasReserve => IsReady && _streams.Free > 0 && Output.Length < CqlClusterOptions.OutputBytesMax;

    /// <summary>Requests are written here, each right after <see cref="TryTake"/>.</summary>
    public CqlOutput Output { get; } = new();

    /// <summary>Connects after the lock is released.</summary>
    public void Open(ITransport transport) => _core.Defer(new DeferredAction(() =>
    {
        try
        {
            Attach(transport.Connect(Purpose.EndPoint, this, _options.Cluster.ConnectTimeout));
        }
        catch (SocketException failure)
        {
            // The owner connects again later.
            ((ITransportHandler)this).Closed(failure.Message);
        }
    }));

    /// <summary>Called once, outside of the lock. The transport may have called this connection before.</summary>
    private void Attach(ITransportConnection transport)
    {
        _core.Enter();
        _transport = transport;
        string? reason = _closeReason;
        _core.Exit();
        if (reason is not null)
        {
            transport.Close(reason);
            return;
        }

        transport.Flush();
    }

    /// <summary>Takes a stream id. After a success, the caller writes one request to <see cref="Output"/> and calls <see cref="Flush"/>.</summary>
    public bool TryTake(PendingResponse request, out short stream, bool mayUseReserve = false)
    {
        stream = -1;
        return !IsClosed && _streams.TryTake(request, out stream, mayUseReserve);
    }

    /// <summary>Sends the output after the lock is released.</summary>
    public void Flush()
    {
        _coalescing.Sent(_core.Now);
        if (!_isFlushDeferred && !IsClosed)
        {
            _isFlushDeferred = true;
            _core.Defer(this);
        }
    }

    /// <summary>As <see cref="Flush"/>, but under load the request waits for a response or for <see cref="FlushDelayed"/>.</summary>
    public void FlushOrDelay()
    {
        if (!_coalescing.TryDelay(_core.Now))
        {
            Flush();
        }
    }

    public void FlushDelayed()
    {
        if (_coalescing.HasWaiting)
        {
            Flush();
        }
    }

    /// <summary>The request is given up. Its stream id stays taken until the response comes.</summary>
    public void Abandon(short stream, PendingResponse request)
    {
        if (_streams.Abandon(stream, request))
        {
            _lastAbandoned = _core.Now;

            // A slow coordinator keeps its connection until the ids run out. A new one would lose all requests in flight.
            if (_streams.HasManyOrphans && (_core.Now - LastHeard >= ConnectionOptions.HeartbeatTimeout || Orphans >= _options.Cluster.InFlightMax))
            {
                Close($"{_streams.Orphans} answers are owed");
            }
        }
    }

    /// <summary>Ends the connection. Its owner and its requests learn that from <see cref="ITransportHandler.Closed"/>.</summary>
    public void Close(string reason)
    {
        if (IsClosed)
        {
            return;
        }

        _closeReason = reason;
        IsReady = false;
        if (_transport is { } transport)
        {
            _core.Defer(new DeferredAction(() => transport.Close(reason)));
        }
    }

    /// <summary>Called regularly: sends a heartbeat on a silent connection, and closes it if there is no response.</summary>
    public void CheckHeartbeat()
    {
        if (!IsReady)
        {
            return;
        }

        if (_preparations.Overdue() is { } statement)
        {
            Close($"'{statement}' was not prepared again in {ConnectionOptions.HeartbeatTimeout.TotalSeconds:0} s");
        }
        else if (_heartbeat is { } heartbeat)
        {
            if (_core.Now - heartbeat.Sent >= ConnectionOptions.HeartbeatTimeout)
            {
                Close($"no answer to a heartbeat in {ConnectionOptions.HeartbeatTimeout.TotalSeconds:0} s");
            }
        }
        else if (_core.Now - LastHeard >= _options.Cluster.HeartbeatInterval)
        {
            AskHeartbeat();
        }
    }

    /// <summary>Sends a heartbeat now, for example because another host reports that this one is down.</summary>
    public void AskHeartbeat()
    {
        Heartbeat heartbeat = new(this, _core.Now);
        if (_heartbeat is null && IsReady && TryTake(heartbeat, out short stream))
        {
            _heartbeat = heartbeat;
            RequestWriter.Options(Output, Version, stream);
            Flush();
        }
    }

    /// <summary>Prepares a statement that the server has forgotten.</summary>
    /// <param name="statement">Its number.</param>
    /// <param name="waiter">Is called at the end; may be null.</param>
    public void PrepareAgain(int statement, IPreparedWaiter? waiter) => _preparations.Begin(statement, waiter);

    /// <summary>The handshake is done.</summary>
    public void BecomeReady()
    {
        IsReady = true;
        _owner.Ready(this);
    }

    /// <summary>From now on, envelopes travel in segments (v5).</summary>
    public void UseSegments()
    {
        _usesSegments = true;
        _reader.UseSegments();
    }

    void IDeferredAction.Run() => _transport?.Flush();

    void ITransportHandler.Opened()
    {
        using ClusterLock.Scope held = _core.Enter();
        LastHeard = _core.Now;
        IsOpen = true;
        if (!IsClosed)
        {
            Handshake.Begin();
        }
    }

    Memory<byte> ITransportHandler.ReceiveMemory() => _reader.GetMemory();

    void ITransportHandler.Received(int count)
    {
        _reader.Advance(count);
        InlineCompletions.Begin();
        try
        {
            while (_reader.TryRead(out Envelope envelope))
            {
                using (_core.Enter())
                {
                    Dispatch(envelope);
                    for (int done = 1; done < ResponsesAtOnce && _reader.HasNext && _reader.TryRead(out envelope); done++)
                    {
                        Dispatch(envelope);
                    }
                }
            }
        }
        finally
        {
            InlineCompletions.End();
        }
    }

    bool ITransportHandler.TakeOutput(CqlOutput output)
    {
        _core.EnterUntimed();
        _isFlushDeferred = false;
        bool framed = _usesSegments;
        bool any = Output.Length > 0;
        if (any)
        {
            Output.Swap(framed ? _unframed : output);
        }

        _core.Exit();
        if (any && framed)
        {
            Segments.Write(_unframed.WrittenSpan, output);
            _unframed.Clear();
        }

        return any;
    }

    void ITransportHandler.Closed(string reason)
    {
        using ClusterLock.Scope held = _core.Enter();
        reason = _closeReason ??= reason;
        IsReady = false;
        _reader.Close();
        foreach (PendingResponse pending in _streams.Fail())
        {
            pending.Lost(this, reason);
        }

        _owner.Closed(this, reason);
    }

    private void Dispatch(in Envelope envelope)
    {
        if (IsClosed)
        {
            return;
        }

        LastHeard = _core.Now;
        if (_coalescing.Received())
        {
            FlushDelayed();
        }

        if (envelope.WarnsOfDisk)
        {
            _options.DiskWarned();
        }

        if (envelope.Opcode == Opcode.Event && envelope.Stream < 0)
        {
            _owner.Pushed(this, ResponseReader.ReadEvent(envelope));
            return;
        }

        if (envelope.Stream < 0)
        {
            // The server could not read a request.
            string message = envelope.Opcode == Opcode.Error ? ErrorResponse.Read(envelope).Message : envelope.Opcode.ToString();
            throw new ProtocolException($"an answer to no request: {message}");
        }

        switch (_streams.Complete(envelope.Stream, out PendingResponse? request))
        {
            case ResponseKind.Completes:
                Complete(request!, envelope);
                break;
            case ResponseKind.Late when envelope.Opcode == Opcode.Result:
                _owner.OnLateResponse(_core.Now);
                break;
            case ResponseKind.Late:
                break;
            default:
                throw new ProtocolException($"an answer under stream id {envelope.Stream}, which is not out");
        }
    }

    /// <summary>The request is not in the table any more, so it must learn here that its response cannot be read.</summary>
    private void Complete(PendingResponse request, in Envelope envelope)
    {
        try
        {
            request.OnResponse(this, envelope);
        }
        catch (ProtocolException failure)
        {
            Close(failure.Message);
            request.Lost(this, failure.Message);
            throw;
        }
    }

    private sealed class Heartbeat(CqlConnection connection, TimeSpan sent) : PendingResponse
    {
        public TimeSpan Sent => sent;

        public override void OnResponse(CqlConnection from, in Envelope response) => connection._heartbeat = null;

        public override void Lost(CqlConnection from, string reason) => connection._heartbeat = null;
    }
}
