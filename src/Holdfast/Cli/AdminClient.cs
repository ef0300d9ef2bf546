using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Admin;
using Holdfast.Hosting;
using Holdfast.Storage.Systems;

namespace Holdfast.Cli;

/// <summary>Sends requests of operators to a running server, and explains failures.</summary>
internal static class AdminClient
{
    private const string EnabledUnits = "/etc/systemd/system/multi-user.target.wants";

    public static string PermissionRemedy => Platform.Current.Hints.SocketPermission;

    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(30);

    /// <summary>systemd has a link for each unit that is enabled.</summary>
    private static bool HasOnlyProxy =>
        File.Exists($"{EnabledUnits}/holdfast-proxy.service") && !File.Exists($"{EnabledUnits}/holdfast.service");

    /// <summary>No proxy: the listener is on this machine. No time limit: some answers take as long as the disk does.</summary>
    public static HttpClient Connect(AdminListener admin)
    {
        SocketsHttpHandler handler = new() { UseProxy = false, ConnectTimeout = s_connectTimeout };
        if (admin.FindSocket() is { } path)
        {
            handler.ConnectCallback = (_, cancellation) => Platform.Current.ConnectSocketAsync(path, cancellation);
        }

        HttpClient client = new(handler) { Timeout = Timeout.InfiniteTimeSpan };
        if (admin.SessionPort != 0)
        {
            client.DefaultRequestHeaders.Add(InstanceGuard.PortHeader, admin.SessionPort.ToString(CultureInfo.InvariantCulture));
        }

        if (admin.Data is { } data)
        {
            client.DefaultRequestHeaders.Add(InstanceGuard.DataHeader, Uri.EscapeDataString(data.Folder));
        }

        return client;
    }

    /// <summary>Sends a request and returns the answer.</summary>
    /// <exception cref="AdminRequestException">The request failed. The message contains the cause and the remedy.</exception>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public static Task<TAnswer> AskAsync<TAnswer>(AdminListener admin, AdminCall<TAnswer> call, CancellationToken cancellation) =>
        SendAsync(admin, call, content: null, ReadAsync<TAnswer>, cancellation);

    /// <inheritdoc cref="AskAsync{TAnswer}"/>
    public static Task<TAnswer> AskAsync<TRequest, TAnswer>(
        AdminListener admin,
        AdminCall<TRequest, TAnswer> call,
        TRequest request,
        CancellationToken cancellation
    )
        where TRequest : class => SendAsync(admin, call, BodyOf(request), ReadAsync<TAnswer>, cancellation);

    public static HttpContent BodyOf<T>(T request) => JsonContent.Create(request, AdminJson.Of<T>());

    /// <summary>Sends a request, and hands a good answer to <paramref name="read"/> while it still arrives.</summary>
    /// <inheritdoc cref="AskAsync{TAnswer}"/>
    public static async Task<T> SendAsync<T>(
        AdminListener admin,
        AdminCall call,
        HttpContent? content,
        Func<HttpContent, CancellationToken, Task<T>> read,
        CancellationToken cancellation,
        string accept = "application/json"
    )
    {
        using HttpRequestMessage request = new(new(call.Method), call.Path) { Content = content };
        request.Headers.Accept.ParseAdd(accept);
        admin = admin.Locate();
        using var client = Connect(admin);
        client.BaseAddress = admin.Url;
        using CancellationTokenSource limit = new(call.Timeout, TimeProvider.System);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, waiting.Token);
            if (!response.IsSuccessStatusCode)
            {
                throw await RefusalAsync(response, admin, waiting.Token);
            }

            return await read(response.Content, waiting.Token);
        }
        catch (HttpRequestException unreachable)
        {
            throw NotFound(
                admin,
                admin.FindSocket() is { } socket ? FindProblem(socket) ?? unreachable.Message : unreachable.Message
            );
        }
        catch (IOException broken)
        {
            throw new AdminRequestException($"{admin} broke off its answer ({broken.Message}). See the server's log.", broken)
            {
                MayPass = true,
            };
        }
        catch (JsonException strange)
        {
            throw new AdminRequestException(
                $"{admin} answered what no Holdfast of this version does: {strange.Message}",
                strange
            );
        }
        catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
        {
            var waited = limit.IsCancellationRequested ? call.Timeout : s_connectTimeout;
            throw new AdminRequestException($"{admin} did not answer within {waited.TotalSeconds:0} s.", late) { MayPass = true };
        }
    }

    private static async Task<T> ReadAsync<T>(HttpContent body, CancellationToken cancellation) =>
        (await body.ReadFromJsonAsync(AdminJson.Of<T>(), cancellation))!;

    /// <summary>Names every place of the search, each with what was there.</summary>
    /// <param name="lastProblem">What was at the place that got the request.</param>
    private static AdminRequestException NotFound(AdminListener admin, string lastProblem)
    {
        var passed = admin.Passed.Select(socket => $"{socket}: {FindProblem(socket) ?? "it has only just started"}; at ");
        var places = $"{string.Concat(passed)}{admin}: {lastProblem.TrimEnd('.')}";
        if (admin.Data is { } data)
        {
            places += $". It looked for the server of {data.Folder}";
        }

        var hint =
            HasOnlyProxy && !admin.IsProxy
                ? " This machine has a proxy, which cannot answer this: run it on the machine of an instance."
                : "";
        if (admin.Passed.Concat(admin.Sockets).FirstOrDefault(IsDenied) is not { } denied)
        {
            return new(
                admin.IsProxy
                    ? $"no proxy answers at {places}. Is it running? Give its --config, or the URL of its admin port with --admin."
                    : $"no Holdfast answers at {places}. Is it running? Give the --port, --data or --config that it was started with."
                        + hint
            )
            {
                MayPass = true,
            };
        }

        // The admin port needs no permission, so it may still answer later.
        return new($"no permission to use {denied}: {PermissionRemedy} No Holdfast answers at {places}.{hint}")
        {
            MayPass = admin.Port is not null,
        };

        static bool IsDenied(string socket) => AdminSocket.Connect(socket) == SocketError.AccessDenied;
    }

    /// <summary>Why no process answers at a socket; null if one does.</summary>
    private static string? FindProblem(string socket) =>
        AdminSocket.Connect(socket) switch
        {
            SocketError.Success => null,
            SocketError.AccessDenied => "no permission",
            _ => File.Exists(socket) ? "no process listens" : "no such file",
        };

    private static async Task<AdminRequestException> RefusalAsync(
        HttpResponseMessage response,
        AdminListener admin,
        CancellationToken cancellation
    )
    {
        if (response.StatusCode == HttpStatusCode.ServiceUnavailable)
        {
            return new($"{admin} is still starting. Try again in a moment.") { MayPass = true };
        }

        if (response.Content.Headers.ContentType?.MediaType != "application/problem+json")
        {
            return new(
                $"{admin} answered {(int)response.StatusCode}: this is not a Holdfast's admin listener, or its release lacks this command. For a proxy, run 'holdfast status --proxy'."
            );
        }

        var detail = (await ReadAsync<AdminProblem>(response.Content, cancellation)).Detail;
        return response.StatusCode == HttpStatusCode.MisdirectedRequest
            ? NotFound(admin, $"the {(admin.Port is null ? "socket" : "admin port")} {detail}")
            : new($"the server refused ({(int)response.StatusCode}): {detail}")
            {
                IsUnsupported = response.StatusCode == HttpStatusCode.NotImplemented,
            };
    }
}

/// <summary>A request to the admin listener failed for a reason that an operator can fix.</summary>
internal sealed class AdminRequestException(string message, Exception? inner = null)
    : CommandFailedException(message, inner: inner)
{
    /// <summary>True if the same request may succeed later, because the server is down or starting.</summary>
    public bool MayPass { get; init; }

    /// <summary>True if the server's kind of storage lacks this tool.</summary>
    public bool IsUnsupported { get; init; }
}
