using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Debian's PgBouncer in transaction mode before one server, with fewer connections than its clients have.</summary>
internal sealed class PgBouncer : IDisposable
{
    private const string Program = "/usr/sbin/pgbouncer";

    private readonly TemporaryFolder _folder = ServerUser.CreateFolder();
    private readonly int _port = Ports.Free();
    private readonly ForeignProgram _process;

    private PgBouncer(RealPostgres server)
    {
        string settings = $"""
            [databases]
            sessions = host=127.0.0.1 port={server.Port} user=holdfast
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {_port}
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            default_pool_size = 6
            server_round_robin = 1
            """;
        _process = ServerUser.Start(_folder.Path, Program, _folder.Write("pgbouncer.ini", settings));
    }

    public string Address => $"127.0.0.1:{_port}";

    public static async Task<PgBouncer> StartAsync(RealPostgres server)
    {
        ForeignProgram.SkipUnlessInstalled(Program);
        PgBouncer bouncer = new(server);
        ForeignProgram process = bouncer._process;
        await Eventually.TrueAsync(
            () => process.HasExited || process.Printed.Contains("process up", StringComparison.Ordinal),
            "PgBouncer"
        );
        Assert.False(process.HasExited, process.Printed);
        return bouncer;
    }

    public void Dispose()
    {
        _process.Dispose();
        _folder.Dispose();
    }
}
