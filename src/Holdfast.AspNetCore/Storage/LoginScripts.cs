namespace Holdfast.AspNetCore.Storage;

/// <summary>The changes of a <see cref="LoginIndex"/>. Each field's value begins with its expiry.</summary>
internal static class LoginScripts
{
    /// <summary>Returns -1 if the login may not begin, or else how many others had to end for it.</summary>
    public const string Add =
        Common
        + Eviction
        + """
            local id, record, kind, markedUntil, takeoverEnd, maxBytes = ARGV[2], ARGV[3], ARGV[4], ARGV[5], ARGV[6], tonumber(ARGV[7])
            if get('login:' .. id) then return 0 end
            if get(kind .. id) or (kind == 'old:' and (get('no-takeover') or '') ~= takeoverEnd) then return -1 end

            local ended = evict(tidy(), maxBytes - #record)
            put(kind .. id, markedUntil)
            put('login:' .. id, record)
            return ended
            """;

    /// <summary>Ends the least recently used logins but one, until the rest has at most so many bytes.</summary>
    public const string Shrink =
        Common
        + Eviction
        + """
            local kept, room, others = ARGV[2], tonumber(ARGV[3]), {}
            for _, login in ipairs(tidy()) do
              if login.name == kept then room = room - login.bytes else others[#others + 1] = login end
            end
            return evict(others, room)
            """;

    /// <summary>
    /// Stores a ticket for the used cookie, or for a new one. Without a ticket, it only notes the use. Returns 0 if it has stored nothing.
    /// docs/internals/design/logins.md has the rules.
    /// </summary>
    public const string Renew =
        Common
        + """
            local name, expires, used, missed, secret, ticket, browser = ARGV[2], ARGV[3], ARGV[4], ARGV[5], ARGV[6], ARGV[7], ARGV[8]
            local maxSuccessors = 4
            local record = get(name)
            if not record then return 0 end

            -- After the first six parts, each successor has three: the hash of its secret, its ticket and its time.
            local parts = {}
            for part in string.gmatch(record, '%S+') do parts[#parts + 1] = part end
            local function findSuccessor(hash)
              for at = 7, #parts, 3 do if parts[at] == hash then return at end end
            end

            local unsent, firstUsed = findSuccessor(secret), findSuccessor(used)
            if unsent then
              parts[unsent + 1] = ticket
            else
              if firstUsed then parts = {parts[1], parts[2], parts[3], parts[4], used, parts[firstUsed + 1]} end
              if used ~= parts[5] then return 0 end
              if secret == used then
                if #parts > 6 and parts[#parts - 2] ~= missed then return 0 end
                parts[6] = ticket
              elseif ticket ~= '' then
                if #parts >= 6 + 3 * maxSuccessors then for _ = 1, 3 do table.remove(parts, 7) end end
                for _, part in ipairs({secret, ticket, ARGV[1]}) do parts[#parts + 1] = part end
              end
            end

            if tonumber(expires) > tonumber(parts[1]) then parts[1] = expires end
            if browser ~= '' then parts[4] = browser end
            parts[2] = ARGV[1]
            put(name, table.concat(parts, ' '))
            return 1
            """;

    /// <summary>A mark without a proof already holds for every site.</summary>
    public const string EndTakeover =
        Common
        + """
            local mark = get('no-takeover')
            if not mark or string.find(mark, ' ') then
              put('no-takeover', ARGV[2] .. string.match(mark or '', '^%d*(.*)') .. ' ' .. ARGV[3])
            end
            return 0
            """;

    public const string Link =
        Common
        + """
            if expiryOf(get(ARGV[2]) or '') < tonumber(ARGV[3]) then put(ARGV[2], ARGV[3]) end
            return 0
            """;

    /// <summary>A site that loses its keys at each start leaves an entry each time. So the entries that expire first make room.</summary>
    public const string AddSite =
        Common
        + """
            local maxSites = 500
            local fields, sites = redis.call('HGETALL', key), {}
            for i = 1, #fields, 2 do sites[#sites + 1] = {name = fields[i], expiry = expiryOf(fields[i + 1])} end
            table.sort(sites, function(a, b) return a.expiry > b.expiry end)
            for rank, site in ipairs(sites) do
              if rank >= maxSites or site.expiry <= now then redis.call('HDEL', key, site.name) end
            end

            if expiryOf(get(ARGV[2]) or '') <= expiryOf(ARGV[3]) then put(ARGV[2], ARGV[3]) end
            return 0
            """;

    private const string Common = """
        local key, now = KEYS[1], tonumber(ARGV[1])
        local function get(name) return redis.call('HGET', key, name) end
        local function expiryOf(value) return tonumber(string.match(value, '^%d+')) or 0 end
        local function put(name, value)
          redis.call('HSET', key, name, value)
          local seconds = math.max(math.ceil((expiryOf(value) - now) / 1000), 1)
          if redis.call('TTL', key) <= seconds then redis.call('EXPIRE', key, seconds + 1) end
        end

        """;

    private const string Eviction = """
        local maxLogins = 1000

        -- Removes the expired fields, and returns the logins with the last used one first.
        local function tidy()
          local fields, logins, marks = redis.call('HGETALL', key), {}, 0
          for i = 1, #fields, 2 do
            local name, value = fields[i], fields[i + 1]
            if expiryOf(value) <= now then
              redis.call('HDEL', key, name)
            elseif string.sub(name, 1, 4) == 'new:' then
              marks = marks + 1
              if marks >= maxLogins then redis.call('HDEL', key, name) end
            elseif string.sub(name, 1, 6) == 'login:' then
              logins[#logins + 1] = {name = name, lastUsed = tonumber(string.match(value, ' (%d+)')), bytes = #value}
            end
          end
          table.sort(logins, function(a, b) return a.lastUsed > b.lastUsed end)
          return logins
        end

        local function evict(logins, room)
          local ended = 0
          for rank, login in ipairs(logins) do
            room = room - login.bytes
            if rank >= maxLogins or room < 0 then ended = ended + redis.call('HDEL', key, login.name) end
          end
          return ended
        end

        """;
}
