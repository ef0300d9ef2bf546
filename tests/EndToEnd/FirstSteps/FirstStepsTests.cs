using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.FirstSteps;

/// <summary>What a newcomer types first, from a folder of their own, and what the program tells them to type next.</summary>
public sealed partial class FirstStepsTests : IDisposable
{
    private static readonly string[] s_serve = ["serve", "--port", "0", "--redis", "0"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-first-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Dotnet_run_serves_over_data_in_the_folder_where_it_was_typed_and_says_how_to_try_it()
    {
        string project = RepositoryRoot.Combine("src", "Holdfast");
        ProcessStartInfo start = new("dotnet", ["run", "--project", project, "-c", "Release", "--", "serve"])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["HOLDFAST__LISTEN_PORT"] = "0"; // somebody else may have 8080
        start.Environment["HOLDFAST__ADMIN__LISTEN_PORT"] = "0";
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1"; // no build processes are left behind, and none of others is waited for
        start.Environment["UseSharedCompilation"] = "false";
        using Process run = Process.Start(start)!;
        try
        {
            Task<string> log = run.StandardOutput.ReadToEndAsync();
            string banner = await ReadUntilAsync(run.StandardError, "Ctrl+C stops it.").WithinLimitAsync();
            Uri example = new(Example().Match(banner).Groups[1].Value);

            using HttpClient http = new();
            using HttpResponseMessage stored = await http.PostAsync(example, new StringContent("hello"));
            Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
            Assert.Equal("hello", await http.GetStringAsync(example));
            using HttpResponseMessage deleted = await http.DeleteAsync(example);
            Assert.Equal(HttpStatusCode.NoContent, deleted.StatusCode);
            await AnswersAsInTheDocumentationAsync(example);
            Assert.NotEmpty(Directory.EnumerateFileSystemEntries(Path.Combine(_folder.FullName, "holdfast-data")));

            run.Kill(entireProcessTree: true);
            await run.EndAsync();
            Assert.Contains("Serving sessions", await log, StringComparison.Ordinal);
        }
        finally
        {
            if (!run.HasExited)
            {
                run.Kill(entireProcessTree: true);
                await run.EndAsync();
            }
        }
    }

    /// <summary>The first screens of README.md and of the page on HTTP: store a value, kill the server, start it again, read the value.</summary>
    [Fact]
    public Task The_first_screen_of_the_readme_keeps_its_promise() =>
        FollowReadmeAsync(() => Testing.HoldfastProcess.Start(_folder.FullName, s_serve, ("HOLDFAST__ADMIN__LISTEN_PORT", "0")));

    /// <param name="serve">Starts the server with a Redis listener, each time in the same folder.</param>
    internal static async Task FollowReadmeAsync(Func<Testing.HoldfastProcess> serve)
    {
        ForeignProgram.SkipUnlessInstalled("/usr/bin/curl", "/usr/bin/redis-cli");
        string readme = await File.ReadAllTextAsync(RepositoryRoot.Combine("README.md"));
        string firstScreen = readme[..readme.IndexOf("\n## ", StringComparison.Ordinal)];
        string[][] commands = [.. RedisCli().Matches(firstScreen).Select(match => match.Groups[1].Value.Split(' '))];
        string page = await File.ReadAllTextAsync(RepositoryRoot.Combine("docs/connect/http.md"));
        string[] curls = [.. Curl().Matches(page).Select(match => match.Value)];
        Assert.Contains("\ndotnet run --project src/Holdfast -c Release -- serve --redis 6400\n", firstScreen, StringComparison.Ordinal);
        Assert.Equal(2, commands.Length);
        Assert.Equal(2, curls.Length);

        await using (var first = serve())
        {
            Assert.Equal("OK", await RunRedisCliAsync(commands[0], first));
            Assert.Equal("", await RunAsync(curls[0], first));
        } // kills the server

        await using var second = serve();
        Assert.Equal(commands[0][2], await RunRedisCliAsync(commands[1], second));
        Assert.Equal(curls[0].Split("--data-binary ")[1].Split(' ')[0], await RunAsync(curls[1], second));
    }

    private static async Task<string> RunRedisCliAsync(string[] command, Testing.HoldfastProcess server)
    {
        await server.ServingAsync();
        string[] arguments = ["-p", $"{server.Redis!.Port}", .. command];
        return (await ForeignProgram.RunAsync(".", "redis-cli", arguments)).Printed.Trim();
    }

    private static async Task<string> RunAsync(string command, Testing.HoldfastProcess server)
    {
        (Uri address, _) = await server.ServingAsync();
        ProcessStartInfo start = new("bash", ["-c", command.Replace("curl ", "curl -s ", StringComparison.Ordinal).Replace("http://127.0.0.1:8080/", address.ToString(), StringComparison.Ordinal)])
        {
            RedirectStandardOutput = true,
        };
        start.Environment["no_proxy"] = "*";
        using Process curl = Process.Start(start)!;
        return await curl.StandardOutput.ReadToEndAsync().WithinLimitAsync();
    }

    /// <summary>Repeats the session of curl in the documentation. Only dates may differ.</summary>
    private static async Task AnswersAsInTheDocumentationAsync(Uri server)
    {
        string page = await File.ReadAllTextAsync(RepositoryRoot.Combine("docs/connect/http.md"));
        string session = Session().Match(page).Groups[1].Value;
        string[] steps = session.Split("$ curl -i ", StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(4, steps.Length);
        foreach (string step in steps)
        {
            string[] parts = step.Split('\n', 2);
            string[] command = parts[0].Split(' ');
            string method = command[0] == "-X" ? command[1] : "GET";
            string body = command.Contains("--data-binary") ? "hello" : "";
            string answer = await SendAsync(server, $"{method} {new Uri(command[^1]).AbsolutePath} HTTP/1.1\r\nHost: {server.Authority}\r\n"
                + $"Connection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}");
            Assert.Equal(Timeless(parts[1]), Timeless(answer));
        }
    }

    private static async Task<string> SendAsync(Uri server, string request)
    {
        using TcpClient client = new();
        await client.ConnectAsync(server.Host, server.Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request));
        using StreamReader reader = new(client.GetStream());
        return await reader.ReadToEndAsync().WithinLimitAsync();
    }

    private static string[] Timeless(string answer) =>
        [.. answer.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n')
            .Where(line => !line.StartsWith("Date: ", StringComparison.Ordinal) && line != "Connection: close")
            .Select(line => line.StartsWith("Holdfast-TTL: 86", StringComparison.Ordinal) ? "Holdfast-TTL: 86400" : line)];

    private static async Task<string> ReadUntilAsync(StreamReader reader, string last)
    {
        List<string> lines = [];
        while (await reader.ReadLineAsync() is { } line)
        {
            lines.Add(line);
            if (line.Contains(last, StringComparison.Ordinal))
            {
                return string.Join('\n', lines);
            }
        }

        throw new InvalidOperationException($"It ended before it served:\n{string.Join('\n', lines)}");
    }

    [GeneratedRegex("^curl .*$", RegexOptions.Multiline)]
    private static partial Regex Curl();

    [GeneratedRegex(@"^\$ redis-cli -p 6400 ([GS]ET session:42.*)$", RegexOptions.Multiline)]
    private static partial Regex RedisCli();

    [GeneratedRegex("curl -i -X POST --data-binary 'hello' (http://\\S+)")]
    private static partial Regex Example();

    [GeneratedRegex("## What the server answers\n\n```console\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Session();
}
