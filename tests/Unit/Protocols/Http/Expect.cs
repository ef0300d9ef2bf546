using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Xunit;

namespace Holdfast.Tests.Http;

/// <summary>The problem documents, word for word: those of Kask from its code, the others from our documentation.</summary>
internal static class Expect
{
    private static readonly JsonSerializerOptions s_asItIs = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly Dictionary<int, (string Name, string Title, string Detail)> s_problems = new()
    {
        [400] = ("bad_request", "Bad request", "The request was incorrect or malformed"),
        [401] = ("not_authorized", "Not authorized", "Unable to authorize request"),
        [403] = ("forbidden", "Forbidden", "Web pages may not send requests to this service"),
        [404] = ("not_found", "Not found", "The value you requested was not found"),
        [409] = ("wrong_kind", "Wrong kind of value", "The key has a hash, set or list, which only Redis clients can read"),
        [412] = ("precondition_failed", "Precondition failed", "The condition in If-Match or If-None-Match does not hold"),
        [413] = ("value_too_large", "Value too large", "The value is larger than this service accepts"),
        [500] = ("server_error", "Internal server error", "The server encountered an error with your request"),
        [503] = ("storage_unavailable", "Storage unavailable", "The storage cannot serve right now, try again"),
        [507] = ("insufficient_storage", "Insufficient storage", "The storage has no room for more values"),
    };

    /// <param name="response">The answer.</param>
    /// <param name="status">Its status.</param>
    /// <param name="instance">The decoded path.</param>
    /// <param name="cause">The cause that a 400 names; null for any.</param>
    public static void Problem(RawResponse response, int status, string instance, string? cause = null)
    {
        Assert.Equal(status, response.Status);
        if (status == 400 && cause is null)
        {
            var start = s_problems[400].Detail + ": ";
            var detail = JsonNode.Parse(response.Text)!["detail"]!.GetValue<string>();
            Assert.StartsWith(start, detail);
            cause = detail[start.Length..];
            Assert.NotEmpty(cause);
        }

        Assert.Equal(Document(status, JsonSerializer.Serialize(instance, s_asItIs), cause), response.Text);
        Assert.Equal("application/json", response["Content-Type"]);
        Assert.Equal("nosniff", response["X-Content-Type-Options"]);
        Assert.Equal("no-store", response["Cache-Control"]);
    }

    /// <summary>The whole body, as Go's indented encoder writes it.</summary>
    public static string Document(int status, string quotedInstance, string? cause = null)
    {
        var (name, title, detail) = s_problems[status];
        return $$"""
            {
              "type": "https://www.mediawiki.org/wiki/Kask/errors/{{name}}",
              "title": "{{title}}",
              "detail": "{{detail}}{{(cause is null ? "" : ": " + cause)}}",
              "instance": {{quotedInstance}}
            }

            """;
    }
}
