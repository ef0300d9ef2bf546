using System.Globalization;
using Xunit;

namespace Holdfast.Acceptance.Containers;

/// <summary>A running image, and its clients.</summary>
internal sealed class Container(ContainerHost host, ContainerSpec spec, string address)
{
    private readonly ForeignProgram _program = host.StartInside(
        spec,
        ["holdfast", .. spec.Arguments ?? ContainerImage.Arguments]
    );

    public string Log => _program.Printed;

    /// <summary>Waits until the store is open, or the proxy listens. The storage may still be away.</summary>
    public Task ServingAsync() =>
        Eventually.TrueAsync(
            () =>
            {
                Assert.False(_program.HasExited, Log);
                return Log.Contains("Ctrl+C stops ", StringComparison.Ordinal);
            },
            "the start of the container"
        );

    /// <summary>As <c>docker exec</c>.</summary>
    public Task<Ended> ExecAsync(params string[] command) => Ended.OfAsync(host.StartInside(spec, command));

    /// <summary>Sends SIGTERM to process 1, which ignores signals that it does not handle.</summary>
    public async Task StopAsync()
    {
        string first = await host.SucceedAsync("pgrep", "--parent", $"{_program.Id}");
        HoldfastProcess.Signal(int.Parse(first, CultureInfo.InvariantCulture), HoldfastProcess.SigTerm);
        (await Ended.OfAsync(_program)).Success();
    }

    /// <summary>Sends a request to this container, whichever name the URL has. Returns the status, a space and the body.</summary>
    /// <param name="options">Of curl.</param>
    public async Task<string> RequestAsync(string url, params string[] options)
    {
        string[] curl =
        [
            "curl",
            "-q",
            "--silent",
            "--noproxy",
            "*",
            "--connect-to",
            $"::{address}:",
            "--write-out",
            "%{http_code}",
        ];
        string printed = (await Ended.OfAsync(host.Start([.. curl, .. options, url]))).Printed;
        return $"{printed[^3..]} {printed[..^3]}".Trim();
    }

    /// <summary>As <see cref="RequestAsync"/>, and again after 503, which a pause of this machine can cause.</summary>
    public async Task<string> ServedAsync(string url, params string[] options)
    {
        string answer = "";
        await Eventually.TrueAsync(
            async () => !(answer = await RequestAsync(url, options)).StartsWith("503", StringComparison.Ordinal),
            $"an answer to {url}"
        );
        return answer;
    }

    /// <param name="arguments">Of redis-cli.</param>
    public async Task<string> RedisAsync(params string[] arguments) =>
        (await Ended.OfAsync(host.Start(["redis-cli", "-h", address, "--no-auth-warning", .. arguments]))).Printed;
}
