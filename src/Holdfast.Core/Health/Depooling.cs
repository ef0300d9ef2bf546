using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Health;

/// <param name="Reason">The operator's words.</param>
/// <param name="Since">The time of the command.</param>
internal sealed record Depooled(string Reason, DateTimeOffset Since);

/// <summary>Whether an operator took this instance out of use. <c>/readyz</c> then returns 503, and requests are still served.</summary>
/// <param name="file">Keeps the reason over a restart.</param>
internal sealed class Depooling(string file)
{
    private volatile Depooled? _current = Read(file);

    /// <summary>Null while the instance is in use.</summary>
    public Depooled? Current => _current;

    /// <summary>Takes the instance out of use, or back with null. Returns null, or the reason if a restart will undo this.</summary>
    public string? Set(Depooled? state)
    {
        _current = state;
        try
        {
            if (state is null)
            {
                File.Delete(file);
            }
            else
            {
                File.WriteAllBytes(file, JsonSerializer.SerializeToUtf8Bytes(state, DepooledJson.Default.Depooled));
            }

            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure.Message;
        }
    }

    /// <summary>A file that cannot be read still means that an operator took the instance out of use.</summary>
    private static Depooled? Read(string file)
    {
        try
        {
            return File.Exists(file) ? JsonSerializer.Deserialize(File.ReadAllBytes(file), DepooledJson.Default.Depooled) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            return new Depooled($"{file} cannot be read: {failure.Message}", DateTimeOffset.UnixEpoch);
        }
    }
}

[JsonSerializable(typeof(Depooled))]
internal sealed partial class DepooledJson : JsonSerializerContext;
