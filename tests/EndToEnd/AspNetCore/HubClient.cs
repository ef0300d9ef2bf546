using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>One connection of SignalR, in its JSON protocol.</summary>
internal sealed class HubClient : IDisposable
{
    private const char End = '\u001e';

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseCookies = false });
    private readonly ClientWebSocket _socket = new();
    private readonly Uri _hub;
    private string _token = "";
    private string _unread = "";

    private HubClient(Uri hub) => _hub = hub;

    public static async Task<HubClient> ConnectAsync(Uri hub, string? cookie)
    {
        HubClient client = new(hub);
        client._token = (await client.PostAsync("negotiate?negotiateVersion=1", cookie))
            .GetProperty("connectionToken")
            .GetString()!;
        client._socket.Options.SetRequestHeader("Cookie", cookie);
        await client._socket.ConnectAsync(new($"ws://{hub.Authority}{hub.AbsolutePath}?id={client._token}"), default);
        await client.SendAsync(new { protocol = "json", version = 1 });
        return client;
    }

    /// <summary>Gives the connection the user of this cookie, as a browser does before its cookie expires.</summary>
    public Task RefreshAsync(string? cookie) => PostAsync("refresh", cookie);

    /// <summary>Calls a method of the hub, and returns its result or its error.</summary>
    public async Task<string> CallAsync(string target, params string[] arguments)
    {
        await SendAsync(
            new
            {
                type = 1,
                invocationId = "1",
                target,
                arguments,
            }
        );
        var reply = await ReadAsync(type: 3);
        return reply.TryGetProperty("result", out var value) || reply.TryGetProperty("error", out value) ? $"{value}" : "";
    }

    /// <summary>Waits for the hub's last message, and returns whether the client may connect again.</summary>
    public async Task<bool> WaitForCloseAsync() => (await ReadAsync(type: 7)).TryGetProperty("allowReconnect", out _);

    public void Dispose()
    {
        _socket.Dispose();
        _http.Dispose();
    }

    private async Task<JsonElement> PostAsync(string path, string? cookie)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"{_hub}/{path}");
        request.Headers.TryAddWithoutValidation("Cookie", cookie);
        request.Headers.TryAddWithoutValidation("X-SignalR-Connection-Token", _token);
        using var response = await _http.SendAsync(request);
        return JsonElement.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
    }

    private Task SendAsync(object message) =>
        _socket.SendAsync(
            Encoding.UTF8.GetBytes(JsonSerializer.Serialize(message) + End),
            WebSocketMessageType.Text,
            true,
            default
        );

    private async Task<JsonElement> ReadAsync(int type)
    {
        using var limit = Eventually.CancelAtLimit();
        var buffer = new byte[4096];
        while (true)
        {
            if (_unread.Split(End, 2) is not [var first, var rest])
            {
                _unread += Encoding.UTF8.GetString(buffer, 0, (await _socket.ReceiveAsync(buffer, limit.Token)).Count);
                continue;
            }

            _unread = rest;
            Assert.False(first.Contains("JS.Error", StringComparison.Ordinal), first);
            var message = JsonElement.Parse(first);
            if (message.TryGetProperty("type", out var found) && found.GetInt32() == type)
            {
                return message;
            }
        }
    }
}
