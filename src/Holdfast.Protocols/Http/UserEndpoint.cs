using System.Buffers;
using System.Text;
using System.Text.Json.Serialization;
using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Transactions.Indexing;
using Holdfast.Users;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Protocols.Http;

/// <summary>Does for HTTP clients what <c>SESSIONS</c> does for Redis clients, at <c>/users/ID/sessions</c> and <c>/users/label</c>.</summary>
public sealed class UserEndpoint
{
    private const string Start = "/users/";
    private const string End = "/sessions";
    private const string LabelPath = "/users/label";

    private readonly SessionService _service;
    private readonly RequestChecks _checks;

    internal UserEndpoint(SessionService service, RequestChecks checks) => (_service, _checks) = (service, checks);

    public static bool Has(in RequestPath path) =>
        path.Path.Span is var text
        && text.StartsWith("/users/"u8)
        && !path.IsMalformed
        && (text["/users/".Length..].EndsWith("/sessions"u8) || text.SequenceEqual("/users/label"u8));

    /// <param name="path">Decoded.</param>
    public async Task HandleAsync(HttpContext context, string path)
    {
        var problem = _checks.FindCallerProblem(context, out var caller, out var wait);
        await Task.Delay(wait, _service.Time);
        try
        {
            problem ??= await ServeAsync(context, path, caller);
        }
        catch (UserQuestionException ambiguous)
        {
            problem = ProblemDetails.BadRequestWith(
                $"name the application with current, or with prefix and guard: {ambiguous.Message}"
            );
        }
        catch (OperationException failure)
        {
            problem =
                failure.Outcome == Outcome.Invalid
                    ? ProblemDetails.BadRequestWith(failure.Message)
                    : ProblemDetails.For(failure.Outcome);
        }

        problem?.Write(context, "/users/"u8); // clients log this document, so it has no id
    }

    private static Task AnswerAsync(HttpContext context, UserAnswer answer)
    {
        context.Response.Headers.CacheControl = HeaderValues.NoStore;
        context.Response.Headers.XContentTypeOptions = HeaderValues.NoSniff;
        return context.Response.WriteAsJsonAsync(answer, UserJson.Default.UserAnswer, cancellationToken: context.RequestAborted);
    }

    /// <summary>Returns null if it has written the answer.</summary>
    private async Task<ProblemDetails?> ServeAsync(HttpContext context, string path, Caller? caller)
    {
        var (query, operation) = (context.Request.Query, RequestChecks.OperationOf(context.Request));
        string[]? allowed = (path == LabelPath, operation) switch
        {
            (true, Operation.Write) => ["current"],
            (false, Operation.Read) => ["current", "prefix", "guard"],
            (false, Operation.Delete) => [query.ContainsKey("except") ? "except" : "current", "handle", "prefix", "guard"],
            _ => null,
        };

        // A misspelled or empty parameter must not end more sessions than the client has meant.
        if (
            allowed is null
            || query.Keys.Any(given =>
                !allowed.Contains(given) || query[given].Count != 1 || (query[given] == "" && given is not ("prefix" or "guard"))
            )
        )
        {
            return ProblemDetails.BadRequestFor("this path has no such method, or a parameter is unknown, empty or given twice");
        }

        string? name = query.ContainsKey("except") ? query["except"] : query["current"];
        SessionKey? current = name is null ? null : Databases.KeyOf(0, Encoding.UTF8.GetBytes(name));
        var missing =
            caller is null ? Rights.None
            : current is { } key ? SessionService.FindMissingRights(caller, operation, Databases.NameOf(key).Span)
            : SessionService.FindMissingRights(caller, operation);
        if (missing != Rights.None)
        {
            _checks.Report(context, Refusal.Forbidden(caller!, missing));
            return ProblemDetails.MissingRight(missing);
        }

        if (current is { } named && !_service.Store.Supports(named, Need.Key))
        {
            return ProblemDetails.BadRequestFor("the storage cannot have such a key");
        }

        if (path == LabelPath)
        {
            return current is null
                ? ProblemDetails.BadRequestFor("the parameter current must name the session")
                : await LabelAsync(context, current.Value);
        }

        UserQuestion question = new(path[Start.Length..^End.Length])
        {
            Database = 0,
            Prefix = query["prefix"],
            Guard = query["guard"],
            MayUse = prefix => caller is null || SessionService.FindMissingRights(caller, operation, prefix) == Rights.None,
        };
        return question.Mistake is { } mistake ? ProblemDetails.BadRequestFor(mistake)
            : operation == Operation.Read ? await ListAsync(context, question, current)
            : await EndAsync(context, question, current, Origins.Of(caller, Refusals.NameOf(context.Connection.RemoteIpAddress)));
    }

    private async Task<ProblemDetails?> ListAsync(HttpContext context, UserQuestion question, SessionKey? current)
    {
        var found = await new UserRequest<UserSessions>(_service, users => users.FindAsync(question, current)).AskAsync();
        var sessions = found
            .OfKnownApplication()
            .Live.Select(session => new ListedSession(
                session.Row.Handle,
                UserOperations.IsRowOf(session.Row, current),
                session.StartedMs / 1000,
                session.LastUsedMs / 1000,
                session.Row.ExpiresAtMs == 0 ? null : session.Row.ExpiresAtMs / 1000,
                _service.UserIndex.Labels.Open(session.Row.Label)
            ));
        await AnswerAsync(context, new(found.IsComplete) { Sessions = [.. sessions] });
        return null;
    }

    private async Task<ProblemDetails?> EndAsync(HttpContext context, UserQuestion question, SessionKey? current, string origin)
    {
        string? handle = context.Request.Query["handle"];
        var spared = context.Request.Query.ContainsKey("except") ? current : null;
        UserRequest<UserSessions> request = new(_service, async users =>
        {
            var found = (await users.FindAsync(question, current)).OfKnownApplication();
            return found with
            {
                Ended = users.End(
                    found,
                    UserOperations.Choose(handle, spared),
                    EndCause.Application,
                    Origins.OfApplication(origin)
                ),
            };
        });
        var found = await request.AskAsync();
        if (found.HasOverflowed && handle is null)
        {
            return ProblemDetails.BadRequestWith(UserSessions.DescribeOverflow(found.Ended));
        }

        await AnswerAsync(context, new(found.IsComplete) { Ended = found.Ended });
        return null;
    }

    private async Task<ProblemDetails?> LabelAsync(HttpContext context, SessionKey key)
    {
        var body = await context.Request.BodyReader.ReadAtLeastAsync(Labels.MaxBytes + 1, context.RequestAborted);
        var label = body.Buffer.Slice(0, Math.Min(body.Buffer.Length, Labels.MaxBytes + 1)).ToArray();
        context.Request.BodyReader.AdvanceTo(body.Buffer.End);
        if (!await new UserRequest<bool>(_service, users => users.LabelAsync(key, label)).AskAsync())
        {
            return ProblemDetails.NotFound;
        }

        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }
}

/// <param name="Complete">False if the user may have sessions that the index lacks.</param>
internal sealed record UserAnswer(bool Complete)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ListedSession>? Sessions { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Ended { get; init; }
}

/// <summary>Its times are seconds since the Unix epoch.</summary>
internal sealed record ListedSession(string Handle, bool Current, long? Started, long? LastUsed, long? Expires, string? Label);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(UserAnswer))]
internal sealed partial class UserJson : JsonSerializerContext;
