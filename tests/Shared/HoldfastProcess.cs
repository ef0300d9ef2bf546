using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace Holdfast.Testing;

/// <summary>The built <c>holdfast</c> as a child process, in a folder and an environment of its own.</summary>
internal sealed class HoldfastProcess : IAsyncDisposable
{
    /// <summary><c>./test</c> names the precompiled copy, which starts faster.</summary>
    private static readonly string s_program =
        Environment.GetEnvironmentVariable("HOLDFAST_TEST_PROGRAM") ?? Path.Combine(AppContext.BaseDirectory, "holdfast");

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _error = new();
    private readonly TaskCompletionSource<(Uri Main, Uri Admin)> _serving = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private HoldfastProcess(Process process)
    {
        _process = process;
        process.OutputDataReceived += (_, line) => Take(_output, line.Data);
        process.ErrorDataReceived += (_, line) => Take(_error, line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>The listener for Redis clients; null without <c>redis.listen_port</c>.</summary>
    public Uri? Redis { get; private set; }

    public string Output => Read(_output);

    public string Error => Read(_error);

    /// <summary>Runs a command to its end.</summary>
    public static async Task<(int ExitCode, string Output, string Error)> RunAsync(
        string folder, string[] arguments, params (string Name, string Value)[] environment)
    {
        await using var process = Start(folder, arguments, environment);
        var exitCode = await process.ExitAsync();
        return (exitCode, process.Output, process.Error);
    }

    public static HoldfastProcess Start(string folder, string[] arguments, params (string Name, string Value)[] environment) =>
        StartThrough([], folder, arguments, environment);

    /// <summary>Starts Holdfast through another program, such as setpriv or Wine.</summary>
    public static HoldfastProcess StartThrough(
        string[] runner, string folder, string[] arguments, params (string Name, string Value)[] environment) =>
        StartLine(
            [.. runner, s_program, .. arguments], folder,
            [("HOLDFAST__ADMIN__SOCKET", "admin.sock"), .. AskForHttp(arguments), .. environment]); // commands in the same folder find the server

    /// <summary>Starts Holdfast without asking for HTTP, so that a Redis listener alone has the sessions.</summary>
    public static HoldfastProcess StartWithDefaults(string folder, params string[] arguments) =>
        StartLine([s_program, .. arguments], folder, ("HOLDFAST__ADMIN__SOCKET", "admin.sock"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"));

    /// <summary>Starts any build of it by a whole command line.</summary>
    public static HoldfastProcess StartLine(string[] line, string folder, params (string Name, string Value)[] environment)
    {
        ProcessStartInfo start = new(line[0], line[1..])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("HOLDFAST__", StringComparison.Ordinal)).ToList())
        {
            start.Environment.Remove(name);
        }

        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        return new HoldfastProcess(new Process { StartInfo = start });
    }

    /// <summary>Waits until it serves, and gives its two addresses.</summary>
    public async Task<(Uri Main, Uri Admin)> ServingAsync()
    {
        var ended = _process.EndAsync();
        if (await Task.WhenAny(_serving.Task, ended) == ended)
        {
            throw new InvalidOperationException($"holdfast ended with {_process.ExitCode}: {Error}{Output}");
        }

        return await _serving.Task;
    }

    public async Task<int> ExitAsync()
    {
        await _process.EndAsync();
        return _process.ExitCode;
    }

    /// <summary>Asks it to leave, as an init system does.</summary>
    public async Task<int> TerminateAsync()
    {
        await SignalAsync("TERM");
        return await ExitAsync();
    }

    public Task SignalAsync(string signal) => Process.RunAsync("kill", [$"-{signal}", $"{_process.Id}"]).WithinLimitAsync();

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.EndAsync();
        }

        _process.Dispose();
    }

    /// <summary>Many tests use both protocols of one server.</summary>
    private static (string Name, string Value)[] AskForHttp(string[] arguments) =>
        arguments is ["serve", ..] && !arguments.Contains("--redis-server") ? [("HOLDFAST__HTTP__ENABLED", "true")] : [];

    private static string Read(StringBuilder lines)
    {
        lock (lines)
        {
            return lines.ToString();
        }
    }

    private void Take(StringBuilder lines, string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (lines)
        {
            lines.Append(line).Append('\n');
        }

        if (line.Contains("\"addresses\":\"", StringComparison.Ordinal))
        {
            using var json = JsonDocument.Parse(line);
            Uri[] addresses = [.. json.RootElement.GetProperty("addresses").GetString()!.Split(' ').Select(address => new Uri(address))];
            Redis = addresses.ElementAtOrDefault(2);
            _serving.TrySetResult((addresses[0], addresses.Skip(1).FirstOrDefault(address => address.Scheme == "http", addresses[1])));
        }
    }
}
