using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>
/// POST /admin/backup on the Unix socket: copies the running store to a folder, and answers when the backup is complete. A client that
/// accepts <see cref="BackupLine.MediaType"/> gets lines with the progress meanwhile.
/// </summary>
internal static class BackupEndpoint
{
    private static readonly TimeSpan s_progressInterval = TimeSpan.FromMilliseconds(200);

    public static AdminEndpoint Create(IEngine engine) =>
        engine.Capabilities.Backup is { } backup
            ? AdminApi.Backup.ServeByHand((request, context) => BackUpAsync(context, backup, request))
            : AdminApi.Backup.NotImplemented($"Only the embedded store is backed up this way. {engine.BackupAdvice}");

    private static async Task BackUpAsync(HttpContext context, IBackup backup, BackupRequest request)
    {
        if (request.Directory is not { } directory || !Path.IsPathFullyQualified(directory) || directory.Contains('\0'))
        {
            throw AdminException.BadRequest("'directory' must be an absolute path on the server's machine.");
        }

        try
        {
            CopyProgress? latest = null;
            var copy = backup.TryBackUpAsync(
                Path.GetFullPath(directory),
                progress => Volatile.Write(ref latest, progress),
                context.RequestAborted
            );
            if (context.Request.Headers.Accept.ToString().Contains(BackupLine.MediaType, StringComparison.OrdinalIgnoreCase))
            {
                await SendProgressAsync(context, copy, () => Volatile.Read(ref latest));
            }

            if (!await copy)
            {
                throw AdminException.Conflict("A backup is running already; one at a time.");
            }

            await (
                context.Response.HasStarted
                    ? SendAsync(context, new(Directory: directory, Note: backup.Note))
                    : AdminCall.AnswerAsync(context, request with { Note = backup.Note })
            );
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await (
                context.Response.HasStarted
                    ? SendAsync(context, new(Error: failure.Message))
                    : new AdminProblem("Unprocessable", StatusCodes.Status422UnprocessableEntity, failure.Message).SendAsync(
                        context
                    )
            );
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            if (!context.Response.HasStarted)
            {
                context.Response.StatusCode = RequestMetrics.ClientGone;
            }
        }
    }

    /// <summary>Sends the latest progress until the copy has ended. A client that reads slowly does not slow the copy down.</summary>
    private static async Task SendProgressAsync(HttpContext context, Task copy, Func<CopyProgress?> readLatest)
    {
        CopyProgress? sent = null;
        while (!context.RequestAborted.IsCancellationRequested)
        {
            var hasEnded = copy.IsCompleted;
            if (readLatest() is { } progress && progress != sent)
            {
                sent = progress;
                await SendAsync(context, new(progress));
            }

            if (hasEnded)
            {
                return;
            }

            await Task.WhenAny(copy, Task.Delay(s_progressInterval, TimeProvider.System, context.RequestAborted));
        }
    }

    /// <summary>Does not throw if the client is gone: the request must last until the copy has removed its files.</summary>
    private static async Task SendAsync(HttpContext context, BackupLine line)
    {
        if (!context.Response.HasStarted)
        {
            context.Response.ContentType = BackupLine.MediaType;
        }

        await context.Response.WriteAsync(
            $"{JsonSerializer.Serialize(line, BackupLineJson.Default.BackupLine)}\n",
            CancellationToken.None
        );
    }
}

/// <summary>The request for a backup, and the answer when it is complete.</summary>
/// <param name="Directory">An absolute path on the server.</param>
/// <param name="Note">In the answer, if a restore needs more than the backup.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record BackupRequest([property: JsonRequired] string Directory, string? Note = null);

/// <summary>One line of the answer to a backup with progress. It has exactly one of the first three fields.</summary>
/// <param name="Directory">In the last line, if the backup is complete.</param>
/// <param name="Error">In the last line, if the backup has failed.</param>
/// <param name="Note">Beside the directory, if a restore needs more than the backup.</param>
internal sealed record BackupLine(
    CopyProgress? Progress = null,
    string? Directory = null,
    string? Error = null,
    string? Note = null
)
{
    public const string MediaType = "application/x-ndjson";
}

/// <summary>Unlike <see cref="AdminJson"/>, it writes an object on one line.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(BackupLine))]
internal sealed partial class BackupLineJson : JsonSerializerContext;
