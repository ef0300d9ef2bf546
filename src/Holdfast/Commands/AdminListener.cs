using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Admin;
using Holdfast.Hosting;

namespace Holdfast.Commands;

/// <summary>The running server, as a command reaches it.</summary>
/// <param name="Port">The admin port; null if only the Unix socket will do.</param>
/// <param name="Sockets">The possible paths of the Unix socket.</param>
internal sealed record AdminListener(Uri? Port, params IReadOnlyList<string> Sockets)
{
    /// <summary>Where the server serves sessions, by its configuration file; 0 without one.</summary>
    public int SessionPort { get; init; }

    /// <summary>The Unix socket ignores host and port.</summary>
    public Uri Url => Port ?? new Uri("http://localhost");

    /// <summary>The socket or the port that answers now. It is searched for each request, because the server may be restarting.</summary>
    public AdminListener Locate() => FindSocket() is { } socket ? this with { Port = null, Sockets = [socket] } : this with { Sockets = [] };

    /// <summary>
    /// The Unix socket; null for the admin port. Sockets are tried before the port, because another instance on this machine may use the port.
    /// </summary>
    public string? FindSocket() => Sockets.FirstOrDefault(path => AdminSocket.Connect(path) == SocketError.Success)
        ?? (Port is null ? Sockets.FirstOrDefault(File.Exists) ?? Sockets[0] : null);

    public override string ToString() => FindSocket() ?? Url.ToString();

    /// <summary>Adds the options that name the server, and runs the command against it.</summary>
    /// <param name="changes">Whether it changes something. Then it needs the Unix socket, and has no option <c>--admin</c>.</param>
    public static Command Attach(
        Terminal terminal, Command command, bool changes, Func<AdminListener, ParseResult, CancellationToken, Task<int>> run)
    {
        var file = ConfigCommand.FileOption();
        var admin = Option();
        command.Add(file);
        if (!changes)
        {
            command.Add(admin);
        }

        command.SetAction(async (parsed, cancellation) =>
        {
            var (listener, exitCode) = !changes && parsed.GetValue(admin) is { } told
                ? (new AdminListener(told), ExitCode.Success)
                : Find(terminal, parsed.GetValue(file), changes);
            try
            {
                return listener is null ? exitCode : await run(listener, parsed, cancellation);
            }
            catch (AdminRequestException failure)
            {
                return terminal.Fail(failure.Message, ExitCode.Failure);
            }
        });
        return command;
    }

    private static Option<Uri?> Option() => new("--admin")
    {
        Description = "The server's admin port; without it, the server of the configuration.",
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

    /// <summary>Finds the server of a configuration. If there is none, prints the reason and returns null and the exit code.</summary>
    private static (AdminListener? Listener, int ExitCode) Find(Terminal terminal, string? file, bool changes)
    {
        if (ConfigCommand.Load(terminal, file, needsSecrets: false) is not { Options: var options })
        {
            return (null, ExitCode.BadConfiguration);
        }

        var sockets = AdminSocket.Paths(options);
        var port = changes || options.Admin.ListenPort == 0 ? null : new UriBuilder("http", options.Admin.ListenAddress, options.Admin.ListenPort).Uri;
        return port is null && sockets.Count == 0
            ? (null, terminal.Fail("listen_port is 0, any free port: set admin.socket, so that commands find the server.", ExitCode.Failure))
            : (new(port, sockets) { SessionPort = file is null ? 0 : options.Service.ListenPort }, ExitCode.Success);
    }
}

/// <summary>Sends requests of operators to a running server, and explains failures.</summary>
internal static class AdminClient
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    /// <summary>No proxy: the listener is on this machine. No time limit: some answers take as long as the disk does.</summary>
    public static HttpClient Connect(AdminListener admin)
    {
        SocketsHttpHandler handler = new() { UseProxy = false, ConnectTimeout = s_patience };
        if (admin.FindSocket() is { } path)
        {
            handler.ConnectCallback = async (_, cancellation) =>
            {
                Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation);
                return new NetworkStream(socket, ownsSocket: true);
            };
        }

        return new(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>Sends a request and returns the answer.</summary>
    /// <param name="patience">How long to wait for the answer; 30 seconds by default.</param>
    /// <exception cref="AdminRequestException">The request failed. The message contains the cause and the remedy.</exception>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public static async Task<T> AskAsync<T>(
        AdminListener admin, HttpMethod method, string path, HttpContent? content, JsonTypeInfo<T> type, CancellationToken cancellation,
        TimeSpan? patience = null)
    {
        admin = admin.Locate();
        using var client = Connect(admin);
        client.Timeout = patience ?? s_patience;
        using HttpRequestMessage request = new(method, new Uri(admin.Url, path)) { Content = content };
        try
        {
            using var response = await client.SendAsync(request, cancellation);
            return response.IsSuccessStatusCode
                ? (await response.Content.ReadFromJsonAsync(type, cancellation))!
                : throw await RefusalAsync(response, admin, cancellation);
        }
        catch (HttpRequestException unreachable)
        {
            throw Unreachable(admin, unreachable);
        }
        catch (JsonException strange)
        {
            throw new AdminRequestException($"{admin} answered what no Holdfast of this version does: {strange.Message}", strange);
        }
        catch (TaskCanceledException late) when (!cancellation.IsCancellationRequested)
        {
            throw new AdminRequestException($"{admin} did not answer within {s_patience.TotalSeconds:0} s.", late) { MayPass = true };
        }
    }

    /// <summary>Sends a request with a body and returns the answer.</summary>
    /// <inheritdoc cref="AskAsync"/>
    public static async Task<TAnswer> PostAsync<T, TAnswer>(
        AdminListener admin, string path, T body, JsonTypeInfo<T> bodyType, JsonTypeInfo<TAnswer> type, CancellationToken cancellation,
        TimeSpan? patience = null)
    {
        using var content = JsonContent.Create(body, bodyType);
        return await AskAsync(admin, HttpMethod.Post, path, content, type, cancellation, patience);
    }

    private static AdminRequestException Unreachable(AdminListener admin, HttpRequestException unreachable) =>
        unreachable.InnerException is SocketException { SocketErrorCode: SocketError.AccessDenied }
            ? new($"no permission to use {admin}: run the command as root or as the user of the server.", unreachable)
            : new($"no Holdfast answers at {admin} ({(admin.FindSocket() is not { } socket || File.Exists(socket) ? unreachable.Message : "no such file")}). Is it running? --config FILE names the configuration of the server.", unreachable)
            {
                MayPass = true,
            };

    private static async Task<AdminRequestException> RefusalAsync(HttpResponseMessage response, AdminListener admin, CancellationToken cancellation) =>
        response.StatusCode == HttpStatusCode.ServiceUnavailable ? new($"{admin} is still starting. Try again in a moment.") { MayPass = true }
        : response.Content.Headers.ContentType?.MediaType != "application/problem+json"
            ? new($"{admin} answered {(int)response.StatusCode}: this is not a Holdfast's admin listener.")
        : new($"the server refused ({(int)response.StatusCode}): {(await response.Content.ReadFromJsonAsync(AdminJson.Default.AdminError, cancellation))!.Detail}");
}

/// <summary>A request to the admin listener failed for a reason that an operator can fix.</summary>
internal sealed class AdminRequestException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True if the same request may succeed later, because the server is down or starting.</summary>
    public bool MayPass { get; init; }
}
