using System.Net;
using System.Reflection;
using System.Text.Json.Nodes;
using Holdfast.Acceptance.Proxying;
using Holdfast.Access;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>Nothing that was released is gone. <see cref="Operations.MetricNamesTests"/> checks the metrics.</summary>
public sealed class ReleasedSurfaceTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Every_command_and_option_is_kept() =>
        ReleasedList.AssertKept("commands.txt", await CommandLineHelp.ListAsync());

    [Fact]
    public void Every_setting_and_each_of_its_choices_is_kept()
    {
        const string OneOf = "one of ";
        IEnumerable<string> choices =
            from setting in Settings.All
            where setting.Description.StartsWith(OneOf, StringComparison.Ordinal)
            from choice in setting.Description[OneOf.Length..].Split(", ")
            select $"{setting.Path}: {choice}";

        ReleasedList.AssertKept("settings.txt", Settings.All.Select(setting => setting.Path).Concat(choices));
    }

    [Fact]
    public void Every_public_member_of_the_package_is_kept() =>
        ReleasedList.AssertKept("members.txt", PublicMembers.Of(Assembly.Load("Holdfast.AspNetCore")));

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Every_field_of_JSON_that_is_written_by_hand_is_kept()
    {
        await using HoldfastProcess server = await StartAsync();
        await using var proxy = await ProxyProcess.StartAsync([server.Redis!]);
        var depool = await Testing.HoldfastProcess.RunAsync(
            Path.GetDirectoryName(server.Configuration)!,
            ["depool", "--config", server.Configuration, "--reason", "so that /readyz has a reason"]
        );
        Assert.True(depool.ExitCode == 0, depool.Error);
        Dictionary<string, string> documents = new()
        {
            ["/healthz"] = await GetAsync(new Uri(server.Admin, "healthz")),
            ["/readyz"] = await GetAsync(new Uri(server.Admin, "readyz")),
            ["proxy/healthz"] = await GetAsync(new Uri(proxy.Admin, "healthz")),
            ["proxy/readyz"] = await GetAsync(new Uri(proxy.Admin, "readyz")),
            ["problem"] = await GetAsync(new Uri(server.Sessions, "absent")),
            ["log"] = server.Output.Split('\n').First(line => line.Contains("\"addresses\":", StringComparison.Ordinal)),
        };

        ReleasedList.AssertKept(
            "json-by-hand.txt",
            from document in documents
            from field in JsonNode.Parse(document.Value)!.AsObject()
            select $"{document.Key} {field.Key}"
        );
    }

    /// <summary>A line is a listener, a method and a path. A route that refuses the request, such as with 403, exists.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Every_route_is_kept()
    {
        // Without a file, because only a server without base_uri also has the path of Kask.
        await using var server = Testing.HoldfastProcess.Start(
            _folder.Path,
            ["serve"],
            ("HOLDFAST__LISTEN_PORT", "0"),
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0"),
            ("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", "0"),
            HoldfastProcess.LongDeadline
        );
        (Uri main, Uri admin) = await server.ServingAsync();
        await using var proxy = await ProxyProcess.ListenAsync(["--redis", "0", "--to", $"127.0.0.1:{Ports.Free()}"]);
        List<string> gone = [];
        foreach (string line in ReleasedList.Read("routes.txt"))
        {
            string[] words = line.Split(' ');
            Uri listener = words[0] switch
            {
                "admin" => admin,
                "proxy" => proxy.Admin,
                _ => main,
            };
            using HttpRequestMessage request = new(new HttpMethod(words[1]), new Uri(listener, words[2]));
            request.Content = words[1] is "POST" or "PUT" ? new ByteArrayContent([1]) : null;
            using HttpResponseMessage response = await _http.SendAsync(request);
            if (response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed)
            {
                gone.Add($"{line}: {response.StatusCode}");
            }
        }

        ReleasedList.AssertNoneGone("routes.txt", gone);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Every_Redis_command_and_its_options_are_kept()
    {
        const string Rights = "read,write,delete,list,flush";
        Uri sentinel = new($"redis://127.0.0.1:{Ports.Free()}");
        await using HoldfastProcess server = await StartAsync(
            ("HOLDFAST__BACKUP__PATH", _folder.Combine("backups")),
            ("HOLDFAST__REDIS__DATABASES", "1024"),
            ("HOLDFAST__REDIS__SENTINEL_PORT", $"{sentinel.Port}"),
            ("HOLDFAST__ACCESS__FILE", _folder.Write("access", AccessList.Format("user", "token"u8.ToArray(), Rights, []))),
            ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('k', 32)))
        );
        await using var proxy = await ProxyProcess.StartAsync([server.Redis!]);

        await AssertCommandsAreKeptAsync("redis.txt", server.Redis!);
        await AssertCommandsAreKeptAsync("redis.txt", proxy.Redis);
        await AssertCommandsAreKeptAsync("redis-link.txt", server.Redis!);
        await AssertCommandsAreKeptAsync("redis-sentinel.txt", sentinel);
    }

    private static async Task AssertCommandsAreKeptAsync(string list, Uri listener)
    {
        await using RedisSocket redis = await RedisSocket.ConnectAsync(listener);
        List<string> gone = [];
        foreach (string line in ReleasedList.Read(list))
        {
            string reply = await redis.AskAsync(line.Split(' '));
            if (reply.StartsWith('-') && reply != "-ERR Background save already in progress\r\n")
            {
                gone.Add($"{line}: {reply}");
            }
        }

        ReleasedList.AssertNoneGone(list, gone);
    }

    private Task<HoldfastProcess> StartAsync(params (string Name, string Value)[] environment) =>
        HoldfastProcess.StartAsync(
            _folder.Combine("data"),
            environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0"), HoldfastProcess.LongDeadline, .. environment]
        );

    private async Task<string> GetAsync(Uri address)
    {
        using HttpResponseMessage response = await _http.GetAsync(address);
        return await response.Content.ReadAsStringAsync();
    }
}
