namespace Holdfast.Storage;

/// <summary>Finds the databases from 16 on that are in use, so that nobody has to ask for each one.</summary>
public interface IHighDatabases
{
    /// <summary>Returns them in order, whatever <c>redis.databases</c> says. Some may have no live entry.</summary>
    ValueTask<(WriteResult Result, IReadOnlyList<int> Databases)> FindHighAsync(CancellationToken cancellationToken);
}
