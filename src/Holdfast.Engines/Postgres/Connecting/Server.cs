using System.Net;
using System.Net.Sockets;
using Npgsql;

namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>Opens connections to one host. Thread-safe.</summary>
/// <remarks>
/// Npgsql tries the addresses of a name in turn, and waits seconds for a silent one each time. So the further addresses are also
/// tried by themselves, and the one that logged in last goes first.
/// </remarks>
/// <param name="readPassword">Is asked at each login. Null if the settings say how to log in.</param>
internal sealed class Server(
    HostAddress address,
    NpgsqlConnectionStringBuilder settings,
    Func<string>? readPassword,
    Func<string, CancellationToken, Task<IPAddress[]>> resolve,
    TimeProvider time
)
{
    private static readonly TimeSpan s_headStart = TimeSpan.FromMilliseconds(500);

    private volatile string _preferred = address.Name;
    private volatile bool _skipsPreferred;

    public HostAddress Address => address;

    public async Task<PostgresLink> ConnectAsync(CancellationToken cancellationToken)
    {
        string[] targets = await ListTargetsAsync(cancellationToken).ConfigureAwait(false);
        int first = Math.Max(Array.IndexOf(targets, _preferred), 0) + (_skipsPreferred ? 1 : 0);
        _skipsPreferred = false;
        (_preferred, PostgresLink link) = await LoginRace
            .RunAsync([.. targets[first..], .. targets[..first]], LogInAsync, s_headStart, time, cancellationToken)
            .ConfigureAwait(false);
        return link;
    }

    /// <summary>The next connection begins with another address, because the last one has led to a server that is of no use.</summary>
    public void TryAnotherAddress() => _skipsPreferred = true;

    /// <summary>The name stands for its first address, because a password file knows the host by its name. Each further address needs its own line there.</summary>
    private async Task<string[]> ListTargetsAsync(CancellationToken cancellationToken)
    {
        if (address.IsSocket || IPAddress.TryParse(address.Name, out _))
        {
            return [address.Name];
        }

        IPAddress[] addresses = await resolve(address.Name, cancellationToken).ConfigureAwait(false);
        return addresses.Length == 0
            ? throw new SocketException((int)SocketError.HostNotFound)
            : [address.Name, .. addresses.Distinct().Skip(1).Select(further => further.ToString())];
    }

    private async Task<PostgresLink> LogInAsync(string target, CancellationToken cancellationToken)
    {
        // The slim builder leaves out what the native program would carry in vain. Holdfast needs only built-in types.
        NpgsqlSlimDataSourceBuilder builder = new NpgsqlSlimDataSourceBuilder(settings.ConnectionString)
            .EnableTransportSecurity()
            .UseSslClientAuthenticationOptionsCallback(tls => tls.TargetHost = address.Name)
            .EnableArrays()
            .ConfigureTypeLoading(types => types.EnableTypeLoading(false));
        builder.ConnectionStringBuilder.Host = target;
        if (readPassword is not null)
        {
            builder.ConnectionStringBuilder.Password = readPassword();
        }

        return await PostgresLink.OpenAsync(builder.Build(), cancellationToken).ConfigureAwait(false);
    }
}
