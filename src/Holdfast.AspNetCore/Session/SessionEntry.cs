using System.Security.Cryptography;
using Holdfast.AspNetCore.Storage;
using Microsoft.Extensions.Caching.Distributed;

namespace Holdfast.AspNetCore.Session;

/// <summary>The stored session of one request, as the cache that ASP.NET Core's session expects.</summary>
/// <remarks>
/// The hash has the fields of Microsoft's Redis cache, so that either reads the sessions of the other. The further field <c>generation</c>
/// changes with each logout. A page saves values only into the generation that it has read.
/// </remarks>
internal sealed class SessionEntry(Connection connection, string name, TimeSpan idleTimeout, bool isNew) : IDistributedCache
{
    private const string Save = """
        local key, read, written, existed, isEmpty = KEYS[1], ARGV[1], ARGV[2], ARGV[3] == '1', ARGV[7] == '1'
        local stored, isLogout = redis.call('HGET', key, 'generation') or '', written ~= read
        if isLogout and stored == written then return 1 end
        if not isEmpty and (stored ~= read or (existed and redis.call('EXISTS', key) == 0)) then return 0 end
        redis.call('HSET', key, 'generation', written, 'data', ARGV[4], 'absexp', '-1', 'sldexp', ARGV[5])
        return redis.call('PEXPIRE', key, ARGV[6])
        """;

    private bool _isRead = isNew;
    private bool _isRenewed = isNew;
    private bool _isEmptied;
    private byte[]? _data;
    private string _generation = "";
    private string? _nextGeneration;

    public void NoteLogout() => (_nextGeneration, _isEmptied) = (RandomNumberGenerator.GetHexString(16), true);

    public void NoteValue() => _isEmptied = false;

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        if (!_isRead)
        {
            var fields = await connection.ReadAsync(redis => redis.HashGetAsync(name, ["data", "generation"]), token);
            (_data, _generation, _isRead) = (fields[0], (string?)fields[1] ?? "", true);
            await RefreshAsync(key, token); // now, or the session could expire under a slow page
        }

        return _data;
    }

    public async Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        var written = _nextGeneration ?? _generation;
        try
        {
            if (
                await connection.RunAsync(
                    Save,
                    name,
                    _generation,
                    written,
                    _data is not null,
                    value,
                    idleTimeout.Ticks,
                    (long)idleTimeout.TotalMilliseconds,
                    _isEmptied
                ) == 0
            )
            {
                connection.Logger.SaveDropped();
            }

            (_data, _generation) = (value, written);
        }
        catch (Exception failure) when (_isEmptied && Connection.IsDiskFull(failure))
        {
            await RemoveAsync(key, token);
        }
    }

    public Task RefreshAsync(string key, CancellationToken token = default)
    {
        if (!_isRenewed)
        {
            _isRenewed = true;
            connection.RenewInBackground(name, () => connection.WriteAsync(redis => redis.KeyExpireAsync(name, idleTimeout)));
        }

        return Task.CompletedTask;
    }

    public Task RemoveAsync(string key, CancellationToken token = default) =>
        connection.WriteAsync(redis => redis.KeyDeleteAsync(name));

    // A GuardedSession loads first, so the session calls none of these.
    byte[] IDistributedCache.Get(string key) => throw new NotSupportedException();

    void IDistributedCache.Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
        throw new NotSupportedException();

    void IDistributedCache.Refresh(string key) => throw new NotSupportedException();

    void IDistributedCache.Remove(string key) => throw new NotSupportedException();
}
