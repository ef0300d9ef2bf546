using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Admin;
using Holdfast.Cli;
using Holdfast.Configuration;
using Holdfast.Engines.Features;
using Holdfast.Hosting;
using Xunit;

namespace Holdfast.Tests.Admin;

public sealed class BackupEndpointTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private HttpClient _client = null!;
    private HoldfastServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        HoldfastOptions options = new();
        (options.Service.ListenAddress, options.Service.ListenPort, options.Admin.ListenPort) = ("127.0.0.1", 0, 0);
        (options.Redis.ListenPort, options.Service.IsHttpEnabled) = (0, true);
        options.Admin.Socket = _folder.Combine("admin.sock");
        _client = AdminClient.Connect(new AdminListener(null, options.Admin.Socket!));
        _client.BaseAddress = new Uri("http://localhost");
        options.Storage.Embedded.Path = _folder.Combine("data");
        options.Storage.Embedded.MinFreeBytes = 0;
        options.SecretFile = _folder.Write("secret", new string('s', 44));
        var engine = EngineChoice.For(options, TimeProvider.System);
        _server = new HoldfastServer(options, engine, TimeProvider.System, logOutput: Stream.Null);
        await _server.StartAsync(CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_answer_comes_when_the_backup_is_complete()
    {
        using var answer = await AskAsync(_folder.Combine("copy"));

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal("application/json", answer.Content.Headers.ContentType!.MediaType);
        Assert.Equal(_folder.Combine("copy"), (string?)JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["directory"]);
        Assert.True(File.Exists(_folder.Combine("copy/BACKUP")));
        Assert.NotEmpty(Directory.GetFiles(_folder.Combine("copy")));
    }

    [Fact]
    public async Task A_client_that_asks_for_progress_gets_it_up_to_the_last_byte()
    {
        List<CopyProgress> reports = [];
        AdminListener listener = new(null, _folder.Combine("admin.sock"));

        await BackupCommands.RequestAsync(listener, _folder.Combine("copy"), reports.Add, CancellationToken.None);

        var bytes = new DirectoryInfo(_folder.Combine("copy")).GetFiles().Where(file => file.Name != "BACKUP").Sum(file => file.Length);
        Assert.Equal(new CopyProgress(bytes, bytes), reports[^1]);
        var refused = await Assert.ThrowsAsync<AdminRequestException>(
            () => BackupCommands.RequestAsync(listener, _folder.Combine("copy"), reports.Add, CancellationToken.None));
        Assert.Contains("(422)", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_says_that_it_lacks_the_secret_of_the_storage()
    {
        AdminListener listener = new(null, _folder.Combine("admin.sock"));

        var note = await BackupCommands.RequestAsync(listener, _folder.Combine("after"), _ => { }, CancellationToken.None);
        Assert.Contains("storage.secret_file", note, StringComparison.Ordinal);
        using var plain = await AskAsync(_folder.Combine("plain"));
        Assert.Equal(note, (string?)JsonNode.Parse(await plain.Content.ReadAsStringAsync())!["note"]);
    }

    [Fact]
    public async Task Nobody_can_ask_for_a_backup_on_a_port()
    {
        using HttpClient client = new();
        foreach (var (server, status) in new[] { (_server.Address, HttpStatusCode.NotFound), (_server.AdminAddress!, HttpStatusCode.Forbidden) })
        {
            using var request = Request(server, _folder.Combine("copy"));
            using var answer = await client.SendAsync(request);

            Assert.Equal(status, answer.StatusCode);
            Assert.False(Directory.Exists(_folder.Combine("copy")));
        }
    }

    [Theory]
    [InlineData("{\"directory\":\"relative/path\"}")]
    [InlineData("{\"directory\":\"\"}")]
    [InlineData("{\"directory\":null}")]
    [InlineData("{\"directory\":\"/a\\u0000b\"}")]
    [InlineData("{\"directory\":7}")]
    [InlineData("{\"directory\":\"/tmp/x\",\"force\":true}")]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("[")]
    [InlineData("")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Anything_but_an_absolute_path_is_a_problem(string body)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, AdminApi.Backup.Path)
        {
            Content = new StringContent(body, Encoding.UTF8, "application/json"),
        };
        using var answer = await _client.SendAsync(request);

        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Equal("application/problem+json", answer.Content.Headers.ContentType!.MediaType);
    }

    [Fact]
    public async Task A_folder_that_holds_something_is_named_and_left_alone()
    {
        Directory.CreateDirectory(_folder.Combine("full"));
        var precious = _folder.Write("full/precious.txt", "mine");
        using var answer = await AskAsync(_folder.Combine("full"));

        Assert.Equal(HttpStatusCode.UnprocessableEntity, answer.StatusCode);
        Assert.Contains(_folder.Combine("full"), await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal([precious], Directory.GetFileSystemEntries(_folder.Combine("full")));
    }

    [Fact]
    public async Task There_is_one_backup_at_a_time_and_another_one_after_it()
    {
        // Twenty at once: whatever their timing, each is done whole or refused as a conflict, and at least one is done.
        var answers = await Task.WhenAll(Enumerable.Range(0, 20).Select(number => AskAsync(_folder.Combine($"copy{number}"))));

        Assert.All(answers, answer => Assert.Contains(answer.StatusCode, new[] { HttpStatusCode.OK, HttpStatusCode.Conflict }));
        Assert.Equal(answers.Count(answer => answer.StatusCode == HttpStatusCode.OK), Directory.GetDirectories(_folder.Path, "copy*").Length);
        using var after = await AskAsync(_folder.Combine("after"));
        Assert.Equal(HttpStatusCode.OK, after.StatusCode);
        Array.ForEach(answers, answer => answer.Dispose());
    }

    private static HttpRequestMessage Request(Uri server, string directory) => new(HttpMethod.Post, new Uri(server, AdminApi.Backup.Path))
    {
        Content = new StringContent(new JsonObject { ["directory"] = directory }.ToJsonString(), Encoding.UTF8, "application/json"),
    };

    private async Task<HttpResponseMessage> AskAsync(string directory)
    {
        using var request = Request(_client.BaseAddress!, directory);
        return await _client.SendAsync(request);
    }
}
