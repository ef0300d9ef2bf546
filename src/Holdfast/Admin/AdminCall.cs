using System.Text.Json;
using Holdfast.Operations;
using Holdfast.Protocols.Http;
using Holdfast.Storage;

namespace Holdfast.Admin;

/// <summary>A row of <see cref="AdminApi"/>. Its method returns the answer, or throws an <see cref="AdminException"/>.</summary>
internal abstract record AdminCall(string Method, string Path)
{
    /// <summary>How long a command waits for the whole answer.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Ends the sentence "The storage failed, so …". Null if the method deals with such failures itself.</summary>
    public string? IfStorageFails { get; init; }

    public static Task AnswerAsync<T>(HttpContext context, T answer, string contentType = "application/json")
    {
        context.Response.Headers.CacheControl = HeaderValues.NoStore;
        context.Response.ContentType = contentType;
        var json = JsonSerializer.SerializeToUtf8Bytes(answer, AdminJson.Of<T>());
        return context.Response.Body.WriteAsync(json, context.RequestAborted).AsTask();
    }

    /// <summary>The endpoint of a server whose engine lacks the feature.</summary>
    public AdminEndpoint NotImplemented(string detail) =>
        new(Method, Path, new AdminProblem("Not implemented", StatusCodes.Status501NotImplemented, detail).SendAsync);

    protected AdminEndpoint CreateEndpoint(RequestDelegate handle) => new(Method, Path, async context =>
        {
            try
            {
                await handle(context);
            }
            catch (AdminException refusal)
            {
                await refusal.Problem.SendAsync(context);
            }
            catch (Exception failure) when (IfStorageFails is not null && failure is (OperationException or StoreFailedException))
            {
                var detail = $"The storage failed ({failure.Message}), so {IfStorageFails}";
                await AdminException.StorageFailed(detail).Problem.SendAsync(context);
            }
        });
}

/// <summary>An endpoint whose request has no body.</summary>
internal sealed record AdminCall<TAnswer>(string Method, string Path) : AdminCall(Method, Path)
{
    public AdminEndpoint Serve(Func<TAnswer> method) => CreateEndpoint(context => AnswerAsync(context, method()));

    public AdminEndpoint Serve(Func<HttpRequest, Task<TAnswer>> method) =>
        CreateEndpoint(async context => await AnswerAsync(context, await method(context.Request)));
}

/// <summary>A POST with a body.</summary>
/// <param name="Example">A valid body, for the error message.</param>
internal sealed record AdminCall<TRequest, TAnswer>(string Path, string Example) : AdminCall("POST", Path)
    where TRequest : class
{
    /// <param name="method">Its token is cancelled if the client leaves.</param>
    public AdminEndpoint Serve(Func<TRequest, CancellationToken, Task<TAnswer>> method) =>
        ServeByHand(async (request, context) => await AnswerAsync(context, await method(request, context.RequestAborted)));

    /// <summary>For a method that goes on even if its client leaves.</summary>
    public AdminEndpoint Serve(Func<TRequest, Task<TAnswer>> method) => Serve((request, _) => method(request));

    /// <summary>For a method that writes the response itself.</summary>
    public AdminEndpoint ServeByHand(Func<TRequest, HttpContext, Task> method) =>
        CreateEndpoint(async context => await method(await ReadAsync(context), context));

    /// <summary>For a method that refuses a stranger before it reads the body.</summary>
    public AdminEndpoint ServeAfter<TCaller>(
        Func<HttpContext, Task<TCaller>> admit,
        Func<TRequest, TCaller, CancellationToken, Task<TAnswer>> method
    ) =>
        CreateEndpoint(async context =>
        {
            var caller = await admit(context);
            await AnswerAsync(context, await method(await ReadAsync(context), caller, context.RequestAborted));
        });

    private async Task<TRequest> ReadAsync(HttpContext context)
    {
        try
        {
            var type = AdminJson.Of<TRequest>();
            if (await JsonSerializer.DeserializeAsync(context.Request.Body, type, context.RequestAborted) is { } request)
            {
                await Task.Yield(); // a body that came late has brought the request back to the socket's thread
                return request;
            }
        }
        catch (JsonException)
        {
            // Refused below, as the text 'null' is.
        }

        throw AdminException.BadRequest($"The body must be {Example}.");
    }
}

/// <summary>A refusal, as a problem document (RFC 7807).</summary>
internal sealed record AdminProblem(string Title, int Status, string Detail)
{
    public static AdminProblem NotFound(string detail) => new("Not found", StatusCodes.Status404NotFound, detail);

    public Task SendAsync(HttpContext context)
    {
        context.Response.StatusCode = Status;
        return AdminCall.AnswerAsync(context, this, "application/problem+json");
    }
}

/// <summary>The method of an endpoint refuses its request.</summary>
internal sealed class AdminException(AdminProblem problem) : Exception(problem.Detail)
{
    public AdminProblem Problem => problem;

    public static AdminException BadRequest(string detail) => new(new("Bad request", StatusCodes.Status400BadRequest, detail));

    public static AdminException Conflict(string detail) => new(new("Conflict", StatusCodes.Status409Conflict, detail));

    /// <summary>Not 503, which tells a command that the server is still starting.</summary>
    public static AdminException StorageFailed(string detail) =>
        new(new("Storage failed", StatusCodes.Status502BadGateway, detail));
}
