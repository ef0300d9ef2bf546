using System.Security.Cryptography;
using Holdfast.AspNetCore.Storage;
using Microsoft.Extensions.Caching.Distributed;

namespace Holdfast.AspNetCore.Session;

/// <summary>The stored session of one request, as the cache that ASP.NET Core's session expects.</summary>
/// <remarks>
/// The hash has the fields of Microsoft's Redis cache, so that either reads the sessions of the other. The further field <c>generation</c>
/// changes with each logout, and <c>birth</c> is a random number that tells the hash from an earlier one with its name. A page saves
/// values only into the hash and the generation that it has read.
/// </remarks>
internal sealed class SessionEntry(Connection connection, string name, TimeSpan idleTimeout, bool isNew) : IDistributedCache
{
    /// <summary>The birth of a hash that Microsoft's cache has created. A missing hash has 0.</summary>
    private const long ForeignBirth = 1;

    /// <summary>Returns the birth, or 0 if the save was dropped.</summary>
    private const string Save = """
        local key, read, written, readBirth, isEmpty = KEYS[1], ARGV[1], ARGV[2], ARGV[3], ARGV[7] == '1'
        local stored, isLogout = redis.call('HGET', key, 'generation') or '', written ~= read
        local birth = redis.call('HGET', key, 'birth') or (redis.call('EXISTS', key) == 1 and '1')
        if isLogout and stored == written then return tonumber(birth) end
        if not isEmpty and (stored ~= read or (readBirth ~= '0' and readBirth ~= birth)) then return 0 end
        birth = birth or ARGV[8]
        redis.call('HSET', key, 'birth', birth, 'generation', written, 'data', ARGV[4], 'absexp', '-1', 'sldexp', ARGV[5])
        redis.call('PEXPIRE', key, ARGV[6])
        return tonumber(birth)
        """;

    private bool _isRead = isNew;
    private bool _isRenewed = isNew;
    private bool _isEmptied;
    private byte[]? _data;
    private long _birth;
    private string _generation = "";
    private string? _nextGeneration;

    public void NoteLogout() => (_nextGeneration, _isEmptied) = (RandomNumberGenerator.GetHexString(16), true);

    public void NoteValue() => _isEmptied = false;

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        if (!_isRead)
        {
            var fields = await connection.ReadAsync(redis => redis.HashGetAsync(name, ["data", "generation", "birth"]), token);
            (_data, _generation, _isRead) = (fields[0], (string?)fields[1] ?? "", true);
            _birth = _data is null ? 0 : (long?)fields[2] ?? ForeignBirth;
            await RefreshAsync(key, token); // now, or the session could expire under a slow page
        }

        return _data;
    }

    public async Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        var written = _nextGeneration ?? _generation;
        try
        {
            var birth = await connection.RunAsync(
                Save,
                name,
                _generation,
                written,
                _birth,
                value,
                idleTimeout.Ticks,
                (long)idleTimeout.TotalMilliseconds,
                _isEmptied,
                RandomNumberGenerator.GetInt32(2, int.MaxValue)
            );
            if (birth == 0)
            {
                connection.Logger.SaveDropped();
            }

            _birth = birth == 0 ? _birth : birth;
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
