using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Npgsql;

namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>One connection, which closes after any failure. One call at a time.</summary>
/// <remarks>
/// Npgsql's own way to give up sends a cancel request. That blocks a thread on a frozen host, and it makes a commit visible
/// that no standby has. So work gets no token, and a link gives up by closing its socket.
/// <para>
/// The socket is a private field of Npgsql. If an update moves the field, every test of this engine fails. A waiting backend does
/// not notice the close, so the server itself times out a read or a wait for a lock, shortly before the instance does.
/// </para>
/// </remarks>
internal sealed class PostgresLink : IAsyncDisposable
{
    private const string ConnectorType = "Npgsql.Internal.NpgsqlConnector, Npgsql";

    private readonly NpgsqlDataSource _source;
    private readonly NpgsqlConnection _connection;
    private readonly Socket _socket;

    private PostgresLink(NpgsqlDataSource source, NpgsqlConnection connection)
    {
        (_source, _connection, _socket) = (source, connection, SocketOf(ConnectorOf(connection)));
        IsLocal =
            (_socket.LocalEndPoint, _socket.RemoteEndPoint) is not (IPEndPoint own, IPEndPoint other)
            || IPAddress.IsLoopback(other.Address)
            || other.Address.Equals(own.Address);
    }

    /// <summary>True if the other end is on this machine.</summary>
    public bool IsLocal { get; }

    public bool IsOpen { get; private set; } = true;

    /// <summary>True if it is known that no pooler stands between, so that a prepared statement stays with the connection.</summary>
    public bool IsDirect { get; private set; }

    /// <summary>Takes the result of <c>pg_backend_pid()</c>. A pooler makes up the process id that it gives at the login.</summary>
    public void NoteBackend(int processId) => IsDirect = processId == _connection.ProcessID;

    /// <param name="source">Belongs to the link from now on.</param>
    public static async Task<PostgresLink> OpenAsync(NpgsqlDataSource source, CancellationToken cancellationToken)
    {
        try
        {
            return new PostgresLink(source, await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false));
        }
        catch
        {
            await source.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <exception cref="OperationCanceledException">The work has ended, but the server may still carry it out.</exception>
    public async Task RunAsync(Func<NpgsqlConnection, Task> work, CancellationToken giveUp)
    {
        try
        {
            using (giveUp.UnsafeRegister(static socket => ((Socket)socket!).Dispose(), _socket))
            {
                await work(_connection).ConfigureAwait(false);
            }

            giveUp.ThrowIfCancellationRequested();
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            giveUp.ThrowIfCancellationRequested();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        IsOpen = false;
        try
        {
            await _connection.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception broken) when (broken is NpgsqlException or ObjectDisposedException)
        {
            // Its socket is closed already.
        }

        await _source.DisposeAsync().ConfigureAwait(false);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Connector")]
    [return: UnsafeAccessorType(ConnectorType)]
    private static extern object ConnectorOf(NpgsqlConnection connection);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_socket")]
    private static extern ref Socket SocketOf([UnsafeAccessorType(ConnectorType)] object connector);
}
