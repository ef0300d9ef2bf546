using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Npgsql;

namespace Holdfast.Postgres.Connecting;

/// <summary>One connection, which is opened when it is needed and dropped after any failure. One call at a time.</summary>
/// <remarks>
/// Npgsql's own way to give up sends a cancel request. That blocks a thread on a frozen host, and it makes a commit visible
/// that no standby has. So work gets no token, and a link gives up by closing its socket.
/// </remarks>
internal sealed class Link : IAsyncDisposable
{
    private const string ConnectorType = "Npgsql.Internal.NpgsqlConnector, Npgsql";

    private Server? _server;
    private NpgsqlConnection? _connection;
    private Socket? _socket;

    /// <exception cref="OperationCanceledException">The work has ended, but the server may still carry it out.</exception>
    public async Task RunAsync(Server server, Func<NpgsqlConnection, Task> work, CancellationToken giveUp)
    {
        try
        {
            if (_server != server)
            {
                await DisposeAsync().ConfigureAwait(false);
                _connection = await server.ConnectAsync(giveUp).ConfigureAwait(false);
                (_server, _socket) = (server, SocketOf(ConnectorOf(_connection)));
            }

            using (giveUp.UnsafeRegister(static socket => ((Socket)socket!).Dispose(), _socket))
            {
                await work(_connection!).ConfigureAwait(false);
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

    /// <summary>Closes the connection. The next call opens another.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_connection is not { } connection)
        {
            return;
        }

        (_server, _connection, _socket) = (null, null, null);
        try
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception broken) when (broken is NpgsqlException or ObjectDisposedException)
        {
            // Its socket is closed already.
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Connector")]
    [return: UnsafeAccessorType(ConnectorType)]
    private static extern object ConnectorOf(NpgsqlConnection connection);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_socket")]
    private static extern ref Socket SocketOf([UnsafeAccessorType(ConnectorType)] object connector);
}
