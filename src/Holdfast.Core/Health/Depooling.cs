using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Health;

/// <param name="Reason">The operator's words.</param>
/// <param name="Since">The time of the command.</param>
public sealed record Depooled(string Reason, DateTimeOffset Since);

/// <summary>Whether an operator took this instance out of use. <c>/readyz</c> then returns 503, and requests are still served.</summary>
/// <param name="file">Keeps the reason over a restart. If it cannot be written, as in a container, a shared storage keeps the reason.</param>
public sealed class Depooling(string file)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    private volatile Depooled? _current = Read(file);
    private volatile Shared? _shared;

    /// <summary>True once the record was read, or an operator's command has outdated it.</summary>
    private volatile bool _isKnown;

    /// <summary>Null while the instance is in use.</summary>
    public Depooled? Current => _current;

    /// <param name="name">Tells this instance from the others, and stays the same over a restart.</param>
    public void UseStorage(IEntryStore store, string name, TimeProvider time) =>
        _shared = new(new(store), RecordFamilies.Depooled.KeyOf(name), time);

    /// <summary>Reads what the storage has kept from before the start. After a failure, the next call tries again.</summary>
    public async Task RecallAsync()
    {
        if (_isKnown || _shared is not { } shared)
        {
            return;
        }

        await TryAsync(shared, async timeout =>
        {
            var record = await shared.Records.ReadAsync(shared.Key, timeout);
            if (!_isKnown && record.Bytes is { } bytes)
            {
                _current ??= JsonSerializer.Deserialize(bytes, DepooledJson.Default.Depooled);
            }

            _isKnown = true;
        });
    }

    /// <summary>Takes the instance out of use, or back with null. Returns null, or the reason if a restart will undo this.</summary>
    public async Task<string?> SetAsync(Depooled? state)
    {
        (_isKnown, _current) = (true, state);
        var problem = Write(state);
        if (_shared is not { } shared || (state is not null && problem is null))
        {
            return problem;
        }

        var change = state is null
            ? new Change(ChangeKind.Delete, shared.Key)
            : OwnRecord.Put(shared.Key, JsonSerializer.SerializeToUtf8Bytes(state, DepooledJson.Default.Depooled), endsAtMs: 0);
        var failure = await TryAsync(shared, timeout => shared.Records.TryCommitAsync([change], timeout));
        return failure ?? (state is null && File.Exists(file) ? problem : null);
    }

    /// <summary>Returns null, or the reason why the storage has failed.</summary>
    private static async Task<string?> TryAsync(Shared shared, Func<CancellationToken, Task> call)
    {
        using CancellationTokenSource timeout = new(s_timeout, shared.Time);
        try
        {
            await call(timeout.Token);
            return null;
        }
        catch (Exception failure) when (failure is StoreFailedException or OperationCanceledException or JsonException)
        {
            return $"the storage has failed: {failure.Message}";
        }
    }

    private string? Write(Depooled? state)
    {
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

    private sealed record Shared(RecordStore Records, SessionKey Key, TimeProvider Time);
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Depooled))]
internal sealed partial class DepooledJson : JsonSerializerContext;
