using System.Text.Json.Nodes;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;
using Holdfast.Tests.Http;
using Holdfast.Watching;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Holdfast.Tests.Telemetry;

public sealed class RecentEventsTests : IDisposable
{
    private readonly RecentEvents _events = new(TimeProvider.System);

    public void Dispose() => _events.Dispose();

    [Fact]
    public void The_oldest_event_leaves_when_there_is_no_room()
    {
        for (var i = 0; i <= RecentEvents.Capacity; i++)
        {
            _events.StorageNotReady($"{i}");
        }

        var events = _events.Read();
        Assert.Equal(RecentEvents.Capacity, events.Count);
        Assert.Equal("The storage cannot serve (1)", events[0].Text);
        Assert.Equal("Warning", events[0].Level);
    }

    [Fact]
    public void Equal_lines_in_a_row_are_one_event_with_a_count()
    {
        _events.StorageNotReady("disk");
        _events.StorageNotReady("disk");
        _events.StorageReadyAgain();
        _events.StorageNotReady("disk");

        Assert.Equal([2, 1, 1], _events.Read().Select(line => line.Count));
    }

    [Fact]
    public void Lines_about_a_single_request_are_no_events()
    {
        _events.StorageFailed(StoreOperation.Read, "disk", "request-1");
        _events.BodyUnreadable(400, "request-1");
        _events.Refused("127.0.0.1", "XADD", "Keep streams in Redis.");

        Assert.Empty(_events.Read());
    }

    [Fact]
    public async Task Operators_read_events_and_actions_on_the_admin_listener_whatever_the_log_level()
    {
        var options = TestServer.Options();
        options.Service.LogLevel = LogLevel.Error;
        AdminEndpoint action = new("POST", "/admin/action", _ => Task.CompletedTask);
        await using var server = await TestServer.StartAsync(options, adminEndpoints: [action]);
        Assert.Equal(403, (await RawClient.SendOnceAsync(server.AdminAddress, "POST", "/admin/action", [])).Status);

        using HttpClient http = new();
        var events = JsonNode.Parse(await http.GetStringAsync(new Uri(server.AdminAddress, "/admin/events")))!.AsArray().Select(line => (string)line!["text"]!).ToList();

        Assert.Contains(events, text => text.StartsWith("Serving sessions at ", StringComparison.Ordinal));
        Assert.Contains("An operator sent POST /admin/action through the admin port, and got the status 403", events);
        Assert.Equal(404, (await server.SendAsync("GET", "/admin/events")).Status);
    }

    [Fact]
    public void Repeated_flushes_are_merged_and_push_out_no_other_event()
    {
        _events.StorageNotReady("disk");
        for (var i = 1; i <= 300; i++)
        {
            _events.Flushed("FLUSHDB", "192.0.2.1", "database 0", $"{i} keys");
        }

        Assert.Equal([1, 296, 1, 1, 1, 1], _events.Read().Select(line => line.Count));
        Assert.Contains("300 keys", _events.Read()[^1].Text, StringComparison.Ordinal);
    }
}
