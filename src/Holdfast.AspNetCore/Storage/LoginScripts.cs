namespace Holdfast.AspNetCore.Storage;

/// <summary>The changes of a <see cref="LoginIndex"/>. Each field's value begins with its expiry.</summary>
internal static class LoginScripts
{
    /// <summary>Returns -1 if the login may not begin, or else how many others had to end for it.</summary>
    public const string Add =
        Common
        + """
            local id, record, kind, markedUntil = ARGV[2], ARGV[3], ARGV[4], ARGV[5]
            local maxLogins, maxBytes = 1000, 4 * 1024 * 1024
            if has('login:' .. id) then return 0 end
            if has(kind .. id) or (kind == 'old:' and has('no-takeover')) then return -1 end

            local fields, logins, marks = redis.call('HGETALL', key), {}, 0
            for i = 1, #fields, 2 do
              local name, value = fields[i], fields[i + 1]
              if expiryOf(value) <= now then
                redis.call('HDEL', key, name)
              elseif string.sub(name, 1, 4) == 'new:' then
                marks = marks + 1
                if marks >= maxLogins then redis.call('HDEL', key, name) end
              elseif isLogin(name) then
                logins[#logins + 1] = {name = name, lastUsed = tonumber(string.match(value, ' (%d+)')), bytes = #value}
              end
            end

            table.sort(logins, function(a, b) return a.lastUsed > b.lastUsed end)
            local bytes, ended = #record, 0
            for rank, login in ipairs(logins) do
              bytes = bytes + login.bytes
              if rank >= maxLogins or bytes > maxBytes then ended = ended + redis.call('HDEL', key, login.name) end
            end

            put(kind .. id, markedUntil)
            put('login:' .. id, record)
            return ended
            """;

    /// <summary>
    /// Stores a ticket for the used cookie, or for a new one. Without a ticket, it only notes the use, and a new cookie then replaces the earlier one.
    /// Returns 1 if it has done so, and 0 if the login has ended or the used cookie was replaced. If that cookie has a successor that the browser
    /// may have, the script changes nothing, and returns the successor's time. A response with another cookie would overwrite the successor.
    /// </summary>
    public const string Renew =
        Common
        + """
            local name, expires, used, missed = ARGV[2], ARGV[3], ARGV[4], ARGV[5]
            local secret, ticket, issued = ARGV[6], ARGV[7], ARGV[8]
            local record = redis.call('HGET', key, name)
            if not record then return 0 end

            local parts = {}
            for part in string.gmatch(record, '%S+') do parts[#parts + 1] = part end
            local current, successor = parts[5], parts[7]
            if ticket ~= '' and secret == successor then
              parts[8] = ticket
            elseif used ~= current and used ~= successor then
              return 0
            elseif ticket == '' then
              if used == successor then parts = {parts[1], parts[2], parts[3], parts[4], successor, parts[8]} end
            elseif used == current and successor and successor ~= missed then
              return tonumber(parts[9])
            elseif secret == current then
              parts[6] = ticket
            else
              parts[7], parts[8], parts[9] = secret, ticket, issued
            end

            if tonumber(expires) > tonumber(parts[1]) then parts[1] = expires end
            parts[2] = ARGV[1]
            put(name, table.concat(parts, ' '))
            return 1
            """;

    public const string EndTakeover =
        Common
        + """
            if not has('no-takeover') then put('no-takeover', ARGV[2]) end
            return 0
            """;

    public const string EndAll =
        Common
        + """
            for _, name in ipairs(redis.call('HKEYS', key)) do
              if isLogin(name) and name ~= ARGV[2] then redis.call('HDEL', key, name) end
            end
            return 0
            """;

    private const string Common = """
        local key, now = KEYS[1], tonumber(ARGV[1])
        local function has(name) return redis.call('HEXISTS', key, name) == 1 end
        local function isLogin(name) return string.sub(name, 1, 6) == 'login:' end
        local function expiryOf(value) return tonumber(string.match(value, '^%d+')) or 0 end
        local function put(name, value)
          redis.call('HSET', key, name, value)
          local seconds = math.max(math.ceil((expiryOf(value) - now) / 1000), 1)
          if redis.call('TTL', key) <= seconds then redis.call('EXPIRE', key, seconds + 1) end
        end

        """;
}
