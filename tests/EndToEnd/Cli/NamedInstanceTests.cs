using System.Net;
using System.Text.Json.Nodes;
using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>A command reaches the instance that <c>--port</c> or <c>--data</c> names, and no other.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class NamedInstanceTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private string _adminPort = "0";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_options_of_serve_lead_from_the_server_to_a_restored_store()
    {
        var port = $"{Ports.Free()}";
        await using var server = Start("serve", "--port", port, "--data", "dätä");
        var (main, _) = await server.ServingAsync();
        using HttpClient client = new();
        (await client.PostAsync(new Uri(main, "/v1/one"), new StringContent("hello"))).EnsureSuccessStatusCode();
        Directory.CreateSymbolicLink(_folder.Combine("link"), "dätä/");

        Assert.Contains($"this instance  {main}", await SucceedAsync("status", "-p", port), StringComparison.Ordinal);
        await SucceedAsync("backup", "--port", port, "by-port");
        await SucceedAsync("backup", "-d", "link", "by-data");
        await SucceedAsync("restore", "--data", "restored", "by-data");

        await using var restored = Start("serve", "--port", "0", "--data", "restored");
        var (copy, _) = await restored.ServingAsync();
        Assert.Equal("hello", await client.GetStringAsync(new Uri(copy, "/v1/one")));
        Assert.True(File.Exists(_folder.Combine("by-port/BACKUP")));
        Assert.Equal(0, await server.TerminateAsync()); // removes its socket
    }

    [Fact]
    public async Task No_command_acts_on_another_instance()
    {
        await using var server = Start("serve", "--port", $"{Ports.Free()}", "--data", "data");
        var (main, admin) = await server.ServingAsync();
        _adminPort = $"{admin.Port}";
        var other = $"{Ports.Free()}";
        Directory.CreateDirectory(_folder.Combine("copy"));
        File.Copy(_folder.Combine("data/SOCKET"), _folder.Combine("copy/SOCKET"));
        var refusal = $"belongs to another instance ({main})";

        var error = await FailAsync("top", "--json", "--port", other);
        string[] places =
        [
            $"/run/holdfast/{other}.sock: ",
            _folder.Combine($"holdfast/{other}.sock: no such file"),
            $"{admin}: ",
        ];
        Assert.All([.. places, refusal, "--port, --data or --config"], part =>
            Assert.Contains(part, error, StringComparison.Ordinal)
        );
        Assert.Contains(refusal, await FailAsync("depool", "--reason", "a test", "--data", "copy"), StringComparison.Ordinal);
        Assert.Contains(refusal, await FailAsync("backup", "-d", "data", "-p", other, "backup"), StringComparison.Ordinal);
        Assert.Contains(_folder.Combine("absent/SOCKET"), await FailAsync("pool", "--data", "absent"), StringComparison.Ordinal);

        // An option before a subcommand counts too.
        Assert.Contains(refusal, await FailAsync("coordinators", "--data", "copy", "drain", "host"), StringComparison.Ordinal);
        Assert.Contains(
            "replace --admin",
            await FailAsync("coordinators", "--admin", $"{admin}", "--data", "data", "drain", "host"),
            StringComparison.Ordinal
        );

        using HttpClient client = new();
        Assert.Null(JsonNode.Parse(await client.GetStringAsync(new Uri(admin, "/admin/status")))!["instance"]!["depooled"]);
        Assert.False(Directory.Exists(_folder.Combine("backup")));
        client.DefaultRequestHeaders.Add("Holdfast-Instance-Port", other);
        Assert.Equal(HttpStatusCode.MisdirectedRequest, (await client.GetAsync(new Uri(admin, "/admin/status"))).StatusCode);
        Assert.Equal(0, await server.TerminateAsync()); // removes its socket
    }

    [Fact]
    public async Task Commands_without_a_server_take_the_options_too()
    {
        var shown = await SucceedAsync("config", "show", "-p", "9000", "-d", "elsewhere", "--redis", "6390");

        Assert.Matches("(?m)^listen_port: 9000 +# --port$", shown);
        Assert.Matches("(?m)^    path: elsewhere +# --data$", shown);
        Assert.Matches("(?m)^  listen_port: 6390 +# --redis$", shown);
        Assert.Contains(
            "GRANT",
            await SucceedAsync("schema", "--port", "9000", "--postgres", "postgres://holdfast@127.0.0.1/sessions"),
            StringComparison.Ordinal
        );
    }

    /// <summary>The sockets have their usual names, in the folder of the test unless the test runs as root.</summary>
    private HoldfastProcess Start(params string[] arguments) =>
        HoldfastProcess.Start(
            _folder.Path,
            arguments,
            ("XDG_DATA_HOME", _folder.Path),
            ("HOLDFAST__ADMIN__SOCKET", ""),
            ("HOLDFAST__SHUTDOWN__DRAIN", "0s"),
            ("HOLDFAST__ADMIN__LISTEN_PORT", _adminPort),
            ("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", "0")
        );

    private async Task<string> SucceedAsync(params string[] arguments)
    {
        await using var command = Start(arguments);
        Assert.True(await command.ExitAsync() == 0, command.Error);
        return command.Output;
    }

    private async Task<string> FailAsync(params string[] arguments)
    {
        await using var command = Start(arguments);
        Assert.True(await command.ExitAsync() == 1, command.Output + command.Error);
        return command.Error;
    }
}
