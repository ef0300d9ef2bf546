using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Engines.Features;

namespace Holdfast.Admin;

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
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BackupLine))]
internal sealed partial class BackupLineJson : JsonSerializerContext;
