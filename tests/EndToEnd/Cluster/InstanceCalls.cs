using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using Xunit;

namespace Holdfast.Acceptance.Cluster;

/// <summary>Requests and commands to a running instance.</summary>
internal static class InstanceCalls
{
    private static readonly HttpClient s_http = new();

    public static async Task StoreAsync(HoldfastProcess holdfast, string key, string value)
    {
        using HttpResponseMessage answer = await s_http.PostAsync(new Uri(holdfast.Sessions, key), new StringContent(value));
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
    }

    public static async Task<JsonNode> ClusterAsync(HoldfastProcess holdfast) =>
        (await s_http.GetFromJsonAsync<JsonNode>(new Uri(holdfast.Admin, "admin/coordinators")))!;

    public static async Task<string> TextAsync(Uri uri, HttpStatusCode expected)
    {
        using HttpResponseMessage answer = await s_http.GetAsync(uri);
        Assert.Equal(expected, answer.StatusCode);
        return await answer.Content.ReadAsStringAsync();
    }

    public static async Task<(string Output, string Error)> CommandAsync(HoldfastProcess holdfast, int exitCode, params string[] arguments)
    {
        var (code, output, error) = await RunAsync(holdfast, arguments);
        Assert.True(code == exitCode, $"{string.Join(' ', arguments)} ended with {code}: {output}{error}");
        return (output, error);
    }

    public static async Task<(int ExitCode, string Output, string Error)> RunAsync(HoldfastProcess holdfast, params string[] arguments)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "holdfast");
        var run = await Process.RunAndCaptureTextAsync(program, [.. arguments, "--config", holdfast.Configuration]).WithinLimitAsync();
        return (run.ExitStatus.ExitCode, run.StandardOutput, run.StandardError);
    }
}
