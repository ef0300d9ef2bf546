using Holdfast.Options;
using Holdfast.Proxy.Instances;
using Holdfast.Records;

namespace Holdfast.Proxy;

/// <summary>Keeps the proxy's storage in a file. After a reboot, the proxy then still refuses an instance whose volume is not mounted.</summary>
public sealed class RememberedStorage(StateFile file, InstancePool pool, ILogger logger)
{
    private StorageIdentity? _saved;
    private string? _problem;

    /// <summary>Returns null if the proxy has no folder for its state. Several proxies can share one, so the name has the port.</summary>
    public static RememberedStorage? Find(RedisOptions redis, InstancePool pool, ILogger logger) =>
        StateFile.Find($"storage-{redis.ListenPort ?? redis.TlsPort ?? 0}") is { } file ? new(file, pool, logger) : null;

    /// <summary>Call this before the pool runs.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public void Load() => pool.Storage = _saved = file.Read() is { } line ? StorageIdentity.Parse(line) : null;

    /// <summary>Writes the file if the storage has changed, or if the last attempt has failed.</summary>
    public void Save()
    {
        if (pool.Storage is not { } storage || storage == _saved)
        {
            return;
        }

        var problem = file.TryWrite(storage.ToString());
        if (problem is not null && problem != _problem)
        {
            logger.ProxyWarning($"After a restart, the proxy will not know which storage has the sessions: {problem}");
        }

        (_saved, _problem) = (problem is null ? storage : _saved, problem);
    }
}
