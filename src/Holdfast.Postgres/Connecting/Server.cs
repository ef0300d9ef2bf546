using Npgsql;

namespace Holdfast.Postgres.Connecting;

/// <summary>Opens connections to one host.</summary>
internal sealed class Server(HostAddress address, NpgsqlConnectionStringBuilder settings) : IDisposable
{
    // The slim builder leaves out what the native program would carry in vain. Holdfast needs only built-in types.
    private readonly NpgsqlDataSource _source = new NpgsqlSlimDataSourceBuilder(settings.ConnectionString)
        .EnableTransportSecurity()
        .EnableArrays()
        .ConfigureTypeLoading(types => types.EnableTypeLoading(false))
        .Build();

    public HostAddress Address => address;

    public ValueTask<NpgsqlConnection> ConnectAsync(CancellationToken cancellationToken) =>
        _source.OpenConnectionAsync(cancellationToken);

    public void Dispose() => _source.Dispose();
}
