using System.Text;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Connections;

/// <summary>
/// Makes an open connection ready for requests, one step after another: STARTUP, authentication, the host's id, and then PREPARE for every
/// statement, or REGISTER for the control connection.
/// </summary>
internal sealed class ConnectionHandshake(CqlConnection connection, ConnectionOptions options, IConnectionOwner owner) : PendingResponse
{
    private const string HostIdQuery = "SELECT host_id FROM system.local WHERE key = 'local'";
    private static readonly string[] s_events = ["TOPOLOGY_CHANGE", "STATUS_CHANGE"];
    private static readonly KeyValuePair<string, string>[] s_startup =
    [
        new("CQL_VERSION", "3.0.0"),
        new("DRIVER_NAME", "Holdfast"),
        new("DRIVER_VERSION", typeof(ConnectionHandshake).Assembly.GetName().Version?.ToString(3) ?? "0"),
    ];

    private Step _step;
    private int _statement;

    private enum Step
    {
        Startup,
        Authenticate,
        Identify,
        Register,
        Prepare,
    }

    /// <summary>True once the host has sent a response.</summary>
    public bool IsAnswered { get; private set; }

    /// <summary>The server speaks only an older protocol.</summary>
    public bool VersionRefused { get; private set; }

    public bool HasSentPassword { get; private set; }

    /// <summary>True once the connection has become ready.</summary>
    public bool IsDone { get; private set; }

    /// <summary>True if <see cref="CheckTimeout"/> has closed the connection.</summary>
    public bool IsTimedOut { get; private set; }

    /// <summary>Closes the connection if one step takes too long. Each step has its own time, so a slow host that answers gets ready.</summary>
    public void CheckTimeout(TimeSpan now)
    {
        TimeSpan limit = options.Cluster.SetupStepMax;
        if (IsDone || connection.IsClosed || now - connection.LastHeard < limit)
        {
            return;
        }

        IsTimedOut = true;
        connection.Close(_step == Step.Authenticate
            ? $"no answer to the credentials within {limit.TotalSeconds:0.#} s; a busy host needs a higher cassandra.connect_timeout_ms"
            : $"not ready: no answer within {limit.TotalSeconds:0.#} s");
    }

    public void Begin() => Send(Step.Startup, (output, version, stream) => RequestWriter.Startup(output, version, stream, s_startup));

    public override void OnResponse(CqlConnection from, in Envelope response)
    {
        if (!IsAnswered)
        {
            IsAnswered = true;
            owner.Answered(connection);
        }

        if (connection.IsClosed)
        {
            return;
        }

        if (response.Opcode == Opcode.Error)
        {
            Refused(ErrorResponse.Read(response));
            return;
        }

        switch (_step)
        {
            case Step.Startup:
                Started(response);
                break;
            case Step.Authenticate:
                Require(response, Opcode.AuthSuccess); // PLAIN has no second round
                Identify();
                break;
            case Step.Identify:
                Identified(response);
                break;
            case Step.Register:
                Require(response, Opcode.Ready);
                Finish();
                break;
            default:
                connection.Prepared[_statement++] = ResponseReader.ReadPrepared(response);
                PrepareNext();
                break;
        }
    }

    public override void Lost(CqlConnection from, string reason)
    {
        // The connection itself reports its end to its owner.
    }

    private void Refused(ErrorResponse error)
    {
        VersionRefused |= _step == Step.Startup && error.Code == ErrorCode.ProtocolError;
        string refused = _step switch
        {
            Step.Startup when VersionRefused => $"protocol v{(int)connection.Version} is refused",
            Step.Startup => "STARTUP is refused",
            Step.Authenticate => "authentication failed",
            Step.Prepare => $"'{options.Statements[_statement].Name}' cannot be prepared",
            _ => "set-up is refused",
        };
        connection.Close($"{refused}: {error.Message}");
    }

    private void Started(in Envelope response)
    {
        if (connection.Version == ProtocolVersion.V5)
        {
            connection.UseSegments();
        }

        if (response.Opcode == Opcode.Ready)
        {
            Identify();
            return;
        }

        Require(response, Opcode.Authenticate);
        string? password = options.Cluster.PasswordProvider?.Invoke() ?? options.Cluster.Password;
        if (options.Cluster.Username is null || password is null)
        {
            connection.Close("the cluster asks for a password and none is configured");
            return;
        }

        // PLAIN (RFC 4616): an authorization identity, here empty, the user and the password, separated by NUL.
        byte[] token = Encoding.UTF8.GetBytes($"\0{options.Cluster.Username}\0{password}");
        HasSentPassword = true;
        Send(Step.Authenticate, (output, version, stream) => RequestWriter.AuthResponse(output, version, stream, token));
    }

    private void Identify() => Send(
        Step.Identify, (output, version, stream) => RequestWriter.Query(output, version, stream, HostIdQuery, ConsistencyLevel.One));

    private void Identified(in Envelope response)
    {
        using CqlRows rows = ResponseReader.ReadRows(response);
        if (!rows.Read() || rows.IsNull(0))
        {
            connection.Close("the host has no host_id");
            return;
        }

        connection.Host = new HostId(CqlTypes.ReadUuid(rows.Column(0)));
        if (connection.Purpose.IsControl)
        {
            Send(Step.Register, (output, version, stream) => RequestWriter.Register(output, version, stream, s_events));
        }
        else
        {
            PrepareNext();
        }
    }

    private void PrepareNext()
    {
        while (_statement < options.Statements.Count && options.Statements[_statement].IsPreparedOnDemand)
        {
            connection.Prepared[_statement++] = PreparedStatement.Unknown;
        }

        if (_statement == options.Statements.Count)
        {
            Finish();
            return;
        }

        Send(Step.Prepare, (output, version, stream) => RequestWriter.Prepare(output, version, stream, options.Statements[_statement].Cql));
    }

    private void Finish()
    {
        IsDone = true;
        connection.BecomeReady();
    }

    private void Send(Step step, Action<CqlOutput, ProtocolVersion, short> write)
    {
        _step = step;
        if (!connection.TryTake(this, out short stream))
        {
            throw new InvalidOperationException("A new connection has free stream ids.");
        }

        write(connection.Output, connection.Version, stream);
        connection.Flush();
    }

    private static void Require(in Envelope response, Opcode expected)
    {
        if (response.Opcode != expected)
        {
            throw new ProtocolException($"{response.Opcode} where {expected} was expected");
        }
    }
}
