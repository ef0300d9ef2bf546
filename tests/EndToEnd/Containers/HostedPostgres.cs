using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Containers;

/// <summary>Debian's PostgreSQL in place of its image: it has the name 'postgres' and the usual port, and asks for the password.</summary>
internal sealed class HostedPostgres : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = ServerUser.CreateFolder();
    private ForeignProgram? _server;

    private HostedPostgres() { }

    public static async Task<HostedPostgres> StartAsync(ContainerHost host, string user, string password, string database)
    {
        ForeignProgram.SkipUnlessInstalled(Path.Combine(RealPostgres.Programs, "initdb"));
        HostedPostgres postgres = new();
        string data = postgres._folder.Combine("data");
        string file = postgres._folder.Write("password", password);
        await host.SucceedAsync(
            Command("initdb", "-D", data, "-U", user, "-A", "scram-sha-256", "--pwfile", file, "-N", "--no-locale")
        );
        await File.AppendAllTextAsync(
            Path.Combine(data, "postgresql.conf"),
            "listen_addresses = '127.0.0.1'\nport = 5432\nunix_socket_directories = ''\nfsync = off\n"
        );

        var server = postgres._server = host.Start(Command("postgres", "-D", data));
        await Eventually.TrueAsync(
            () => server.HasExited || server.Printed.Contains("ready to accept", StringComparison.Ordinal),
            "PostgreSQL"
        );
        Assert.False(server.HasExited, server.Printed);
        await host.SucceedAsync([
            "env",
            $"PGPASSWORD={password}",
            .. Command("createdb", "-h", "127.0.0.1", "-U", user, database),
        ]);
        return postgres;
    }

    /// <summary>The command line for one of PostgreSQL's programs.</summary>
    public static string[] Command(string program, params string[] arguments) =>
        [
            "setpriv",
            "--reuid=postgres",
            "--regid=postgres",
            "--init-groups",
            Path.Combine(RealPostgres.Programs, program),
            .. arguments,
        ];

    public async Task StopAsync()
    {
        if (_server is { HasExited: false })
        {
            ProcessTree.Quit(_server.Id);
            await _server.ExitCodeAsync(CancellationToken.None);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
    }
}
