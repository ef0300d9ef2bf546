using System.Reflection;
using System.Text;
using Holdfast.Protocols.Http;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Holdfast.Tests.Http;

/// <summary>
/// Every problem document there is, byte for byte. Also those that no request draws from this server yet: clients know
/// them from Kask.
/// </summary>
public sealed class ProblemTests
{
    private static readonly ILookup<int, ProblemDetails> s_all = typeof(ProblemDetails).GetProperties(BindingFlags.Public | BindingFlags.Static)
        .Select(property => property.GetValue(null)).OfType<ProblemDetails>().Except([ProblemDetails.MalformedPath, ProblemDetails.Damaged])
        .ToLookup(problem => problem.Status);

    private const string Errors = "https://www.mediawiki.org/wiki/Kask/errors/";

    private const string NotEnabled = "Sessions are served only to Redis clients. To serve HTTP clients too, set http.enabled to true, or add --http on.";

    public static TheoryData<int, string, string, string> Documents => new()
    {
        { 400, "bad_request", "Bad request", "The request was incorrect or malformed" },
        { 401, "not_authorized", "Not authorized", "Unable to authorize request" },
        { 403, "forbidden", "Forbidden", "Web pages may not send requests to this service" },
        { 403, "forbidden", "Forbidden", NotEnabled },
        { 404, "not_found", "Not found", "The value you requested was not found" },
        { 409, "wrong_kind", "Wrong kind of value", "The key has a hash, set or list, which only Redis clients can read" },
        { 409, "overtaken", "Overtaken by a delete", "The write was held up, and its key was deleted meanwhile: do not repeat it" },
        { 412, "precondition_failed", "Precondition failed", "The condition in If-Match or If-None-Match does not hold" },
        { 413, "value_too_large", "Value too large", "The value is larger than this service accepts" },
        { 500, "server_error", "Internal server error", "The server encountered an error with your request" },
        { 503, "storage_unavailable", "Storage unavailable", "The storage cannot serve right now, try again" },
        { 507, "insufficient_storage", "Insufficient storage", "The storage has no room for more values" },
    };

    [Theory]
    [MemberData(nameof(Documents))]
    public async Task A_problem_is_written_byte_for_byte(int status, string name, string title, string detail)
    {
        var expected =
            $"{{\n  \"type\": \"{Errors}{name}\",\n  \"title\": \"{title}\",\n  \"detail\": \"{detail}\",\n  \"instance\": \"/v1/a\\\"b\"\n}}\n";

        var (response, body) = await WriteAsync(status, name, detail, "GET", "/v1/a\"b"u8.ToArray());

        Assert.Equal(Encoding.ASCII.GetBytes(expected), body);
        Assert.Equal(status, response.StatusCode);
        Assert.Equal(expected.Length, response.ContentLength);
        Assert.Equal("application/json", response.ContentType);
        Assert.Equal("nosniff", response.Headers.XContentTypeOptions);
        Assert.Equal("no-store", response.Headers.CacheControl);
        Assert.Equal(status is 503 ? "1" : "", response.Headers.RetryAfter.ToString());
    }

    [Theory]
    [MemberData(nameof(Documents))]
    public async Task HEAD_has_the_length_of_a_problem_alone(int status, string name, string title, string detail)
    {
        var (response, body) = await WriteAsync(status, name, detail, "HEAD", "/v1/a"u8.ToArray());

        Assert.Empty(body);
        Assert.Equal(Errors.Length + name.Length + title.Length + detail.Length + "/v1/a".Length + 66, response.ContentLength);
    }

    [Fact]
    public void No_problem_is_left_out() =>
        Assert.Equal(Documents.Select(document => document.Data.Item1), s_all.SelectMany(problems => problems).Select(problem => problem.Status).Order());

    private static async Task<(HttpResponse Response, byte[] Body)> WriteAsync(int status, string name, string detail, string method, byte[] instance)
    {
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { Request = { Method = method }, Response = { Body = body } };
        s_all[status]
            .Single(problem => (problem == ProblemDetails.Overtaken) == (name == "overtaken") && (problem == ProblemDetails.NotEnabled) == (detail == NotEnabled))
            .Write(context, instance);
        await context.Response.BodyWriter.FlushAsync();
        return (context.Response, body.ToArray());
    }
}
