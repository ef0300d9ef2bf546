using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Admin;
using Holdfast.Hosting;
using Holdfast.Storage.Systems;

namespace Holdfast.Cli;

/// <summary>Sends requests of operators to a running server, and explains failures.</summary>
internal static class AdminClient
{
    private const string EnabledUnits = "/etc/systemd/system/multi-user.target.wants";

    public static string PermissionRemedy => Platform.Current.Hints.SocketPermission;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    /// <summary>systemd has a link for each unit that is enabled.</summary>
    private static bool HasOnlyProxy =>
        File.Exists($"{EnabledUnits}/holdfast-proxy.service") && !File.Exists($"{EnabledUnits}/holdfast.service");

    /// <summary>No proxy: the listener is on this machine. No time limit: some answers take as long as the disk does.</summary>
    public static HttpClient Connect(AdminListener admin)
    {
        SocketsHttpHandler handler = new() { UseProxy = false, ConnectTimeout = s_patience };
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
    /// <param name="patience">How long to wait for the answer; 30 seconds by default.</param>
    /// <exception cref="AdminRequestException">The request failed. The message contains the cause and the remedy.</exception>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public static async Task<T> AskAsync<T>(
        AdminListener admin,
        HttpMethod method,
        string path,
        HttpContent? content,
        JsonTypeInfo<T> type,
        CancellationToken cancellation,
        TimeSpan? patience = null
    )
    {
        using HttpRequestMessage request = new(method, path) { Content = content };
        T? answer = default;
        await SendAsync(
            admin,
            request,
            async (body, waiting) => answer = await body.ReadFromJsonAsync(type, waiting),
            patience ?? s_patience,
            cancellation
        );
        return answer!;
    }

    /// <summary>Sends a request with a body and returns the answer.</summary>
    /// <inheritdoc cref="AskAsync"/>
    public static async Task<TAnswer> PostAsync<T, TAnswer>(
        AdminListener admin,
        string path,
        T body,
        JsonTypeInfo<T> bodyType,
        JsonTypeInfo<TAnswer> type,
        CancellationToken cancellation,
        TimeSpan? patience = null
    )
    {
        using var content = JsonContent.Create(body, bodyType);
        return await AskAsync(admin, HttpMethod.Post, path, content, type, cancellation, patience);
    }

    /// <summary>Sends a request, and hands a good answer to <paramref name="read"/> while it still arrives.</summary>
    /// <param name="request">Its address is a path.</param>
    /// <param name="patience">How long the whole answer may take.</param>
    /// <inheritdoc cref="AskAsync"/>
    public static async Task SendAsync(
        AdminListener admin,
        HttpRequestMessage request,
        Func<HttpContent, CancellationToken, Task> read,
        TimeSpan patience,
        CancellationToken cancellation
    )
    {
        admin = admin.Locate();
        using var client = Connect(admin);
        client.BaseAddress = admin.Url;
        using CancellationTokenSource limit = new(patience, TimeProvider.System);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, waiting.Token);
            if (!response.IsSuccessStatusCode)
            {
                throw await RefusalAsync(response, admin, waiting.Token);
            }

            await read(response.Content, waiting.Token);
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
            var waited = limit.IsCancellationRequested ? patience : s_patience;
            throw new AdminRequestException($"{admin} did not answer within {waited.TotalSeconds:0} s.", late) { MayPass = true };
        }
    }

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
                $"{admin} answered {(int)response.StatusCode}: this is not a Holdfast's admin listener. For a proxy, run 'holdfast status --proxy'."
            );
        }

        var detail = (await response.Content.ReadFromJsonAsync(AdminJson.Default.AdminError, cancellation))!.Detail;
        return response.StatusCode == HttpStatusCode.MisdirectedRequest
            ? NotFound(admin, $"the {(admin.Port is null ? "socket" : "admin port")} {detail}")
            : new($"the server refused ({(int)response.StatusCode}): {detail}");
    }
}
