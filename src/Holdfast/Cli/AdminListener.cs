using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Engines.Features;
using Holdfast.Hosting;
using Holdfast.Options;

namespace Holdfast.Cli;

/// <summary>The running server, as a command reaches it.</summary>
/// <param name="Port">The admin port; null if only the Unix socket will do.</param>
/// <param name="Sockets">The possible paths of the Unix socket.</param>
internal sealed record AdminListener(Uri? Port, params IReadOnlyList<string> Sockets)
{
    private static readonly Option<Uri?> s_admin = new("--admin")
    {
        Description = "The URL of the server's admin port. By default, it comes from the configuration.",
        HelpName = "URL",
        CustomParser = result =>
        {
            if (Uri.TryCreate(result.Tokens[0].Value, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttp)
            {
                return url;
            }

            result.AddError("--admin needs a URL such as http://127.0.0.1:8089");
            return null;
        },
    };

    /// <summary>The port for sessions of the instance that the user has named; 0 for any.</summary>
    public int SessionPort { get; init; }

    /// <summary>The data folder of the instance that the user has named; null for any.</summary>
    public IDataFolder? Data { get; init; }

    /// <summary>Whether the configuration is that of a proxy.</summary>
    public bool IsProxy { get; private init; }

    /// <summary>The sockets at which <see cref="Locate"/> found no server, in the order of the search.</summary>
    public IReadOnlyList<string> Passed { get; private init; } = [];

    /// <summary>The Unix socket ignores host and port.</summary>
    public Uri Url => Port ?? new Uri("http://localhost");

    /// <summary>Whether the user has named a file that sets the admin port. A proxy's file can lack the rest, which options then give.</summary>
    private bool IsPortFromFile { get; init; }

    /// <summary>The data folder, while it is the only lead to the server.</summary>
    private IDataFolder? OnlyData => Port is null && Sockets.Count == 0 ? Data : null;

    /// <summary>The socket or the port that answers now. It is searched for each request, because the server may be restarting.</summary>
    /// <exception cref="AdminRequestException">The data folder names no socket.</exception>
    public AdminListener Locate()
    {
        var socket = FindSocket();
        var located = this with { Passed = [.. Sockets.TakeWhile(path => path != socket)] };
        return socket is null ? located with { Sockets = [] } : located with { Port = null, Sockets = [socket] };
    }

    /// <summary>
    /// The Unix socket; null for the admin port. Sockets are tried before the port, because another instance on this machine may use the port.
    /// </summary>
    public string? FindSocket()
    {
        if (OnlyData is { } data)
        {
            return ReadNote(data);
        }

        var socket = Sockets.FirstOrDefault(path => AdminSocket.Connect(path) == SocketError.Success);
        return socket ?? (Port is null ? Sockets[^1] : null);
    }

    /// <summary>The admin port of a proxy. Unless the user has named one, that is its default port.</summary>
    public AdminListener OfProxy() =>
        new((Sockets.Count == 0 || IsPortFromFile) && Port is not null ? Port : new UriBuilder(Url) { Port = ProxyOptions.DefaultAdminPort }.Uri) { IsProxy = true };

    public override string ToString() => OnlyData?.Folder ?? FindSocket() ?? Url.ToString();

    /// <summary>The options that name the server.</summary>
    public static Option[] OptionsFor(Reach reach) => reach switch
    {
        Reach.None => [],
        Reach.Socket => [ConfigCommand.FileOption, SettingOption.Port.Option, SettingOption.Data.Option],
        Reach.Port => [.. OptionsFor(Reach.Socket), s_admin],
    };

    /// <summary>Finds the server that a command line names.</summary>
    /// <param name="changes">Whether the command changes something. Then it needs the Unix socket.</param>
    public static AdminListener Find(CommandRun run, bool changes)
    {
        var parsed = run.Parsed;
        var admin = parsed.GetValue(s_admin);
        if (admin is not null && changes)
        {
            throw new AdminRequestException("the admin port changes nothing: replace --admin by --port, --data or --config.");
        }

        if (admin is not null && SettingOption.Read(parsed).Count == 0)
        {
            return new(admin);
        }

        var configuration = run.LoadConfiguration(ConfigurationUse.FindServer, needsSecrets: false);
        var options = configuration.Options;
        if (options.Proxy.IsSet)
        {
            return changes
                ? throw new AdminRequestException("this is the configuration of a proxy: run the command on the machine of an instance.")
                : new(admin ?? UrlOf(options.Admin)) { IsProxy = true };
        }

        var data = SettingOption.Data.IsGiven(parsed) ? EngineChoice.For(options, TimeProvider.System).Capabilities.DataFolder : null;
        AdminListener named = new(admin)
        {
            Data = data,
            SessionPort = NamesPort(parsed, configuration, data is not null) ? options.Service.ListenPort : 0,
        };
        if (admin is not null || data is not null)
        {
            return named;
        }

        var sockets = AdminSocket.Paths(options);
        var isPortFromFile = ConfigCommand.FileOf(parsed) is not null && configuration.SourceOf("admin.listen_port").IsExplicit;
        var port = changes || options.Admin.ListenPort == 0 ? null : UrlOf(options.Admin);
        return port is null && sockets.Count == 0
            ? throw new AdminRequestException("listen_port is 0, any free port: set admin.socket, so that commands find the server.")
            : named with { Port = port, Sockets = sockets, IsPortFromFile = isPortFromFile };
    }

    /// <summary>A server that listens on all addresses is asked on loopback.</summary>
    private static Uri UrlOf(AdminOptions admin) =>
        IPAddress.TryParse(admin.ListenAddress, out var address)
            ? ListenAddress.ToUri(new(address, admin.ListenPort), secure: false)
            : new UriBuilder("http", admin.ListenAddress, admin.ListenPort).Uri;

    /// <summary>Whether the user has named the port. <c>--data</c> overrides the port of a file or a variable, as options do.</summary>
    private static bool NamesPort(ParseResult parsed, LoadedConfiguration configuration, bool hasData)
    {
        var setting = Settings.ByPath[SettingOption.Port.Path];
        var isConfigured = ConfigCommand.FileOf(parsed) is not null || configuration.SourceOf(setting.Path).Place == setting.Variable;
        return SettingOption.Port.IsGiven(parsed) || (isConfigured && !hasData);
    }

    private static string ReadNote(IDataFolder data)
    {
        try
        {
            return data.ReadSocket() ?? throw new AdminRequestException(
                $"no Holdfast answers for {data.Folder}: {data.SocketNote} is missing or names no socket. Is the server running on this "
                + "folder? If it is, name it with --port or --config. With listen_port 0, it needs admin.socket.")
            {
                MayPass = true,
            };
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new AdminRequestException($"no permission to use {data.SocketNote}: {AdminClient.PermissionRemedy}", denied);
        }
        catch (IOException unreadable)
        {
            throw new AdminRequestException(
                $"{data.SocketNote} cannot be read ({unreadable.Message}): name the server with --port or --config.", unreadable);
        }
    }
}
