-- Parses and runs commands on large collections, for ask.lua and commit.lua. Each step has: its role as in OldStep.cs, its database,
-- the expected digest or number, the number of its words, and those.
local function steps_from(at)
  local steps = {}
  while at <= #ARGV do
    local last = at + 3 + tonumber(ARGV[at + 3])
    steps[#steps + 1] = { role = ARGV[at], database = ARGV[at + 1], expected = ARGV[at + 2], first = at + 4, last = last }
    at = last + 1
  end
  return steps
end

-- Redis 5 lacks LPOS.
local function indexes_of(key, element)
  local indexes = redis.pcall('LPOS', key, element, 'COUNT', 0)
  if indexes.err then
    indexes = {}
    for start = 0, redis.call('LLEN', key) - 1, 1000 do
      for offset, found in ipairs(redis.call('LRANGE', key, start, start + 999)) do
        indexes[#indexes + 1] = found == element and start + offset - 1 or nil
      end
    end
  end
  return indexes
end

-- A sum, because even a read can change the order of a scan: it lets Redis go on with a rehash.
local function add_unordered(digest, items, width)
  local sum = tonumber(digest) or 0
  for index = 1, #items, width do
    local hash = redis.sha1hex(width == 1 and items[index] or cmsgpack.pack(items[index], items[index + 1]))
    sum = (sum + tonumber(string.sub(hash, 1, 12), 16)) % 2 ^ 48
  end
  return string.format('%.0f', sum)
end

-- Continues the digest of a collection over one part, or over all that are left. Returns it with the next cursor, which is 0 at the end.
local function digest_of(key, digest, cursor, count, extent)
  local kind = redis.call('TYPE', key).ok
  repeat
    local items
    if kind == 'hash' or kind == 'set' then
      cursor, items = unpack(redis.call(kind == 'hash' and 'HSCAN' or 'SSCAN', key, cursor, 'COUNT', count))
      digest = is_redis and add_unordered(digest, items, kind == 'hash' and 2 or 1) or version_of(digest, items)
    else
      local last = cursor + count - 1
      items = kind == 'list' and redis.call('LRANGE', key, cursor, last) or redis.call('ZRANGE', key, cursor, last, 'WITHSCORES')
      cursor = last + 1 < redis.call(counters[kind], key) and tostring(last + 1) or '0'
      digest = version_of(digest, items)
    end
  until cursor == '0' or extent == 'Part'
  return { digest, cursor }
end

-- Returns the reply as a flat list. The cursor of a scan comes last.
local function run(step)
  use(step.database)
  if ARGV[step.first] == 'LPOS' then
    return indexes_of(ARGV[step.first + 1], ARGV[step.last])
  elseif ARGV[step.first] == 'Digest' then
    return digest_of(unpack(ARGV, step.first + 1, step.last))
  end
  local reply = redis.call(unpack(ARGV, step.first, step.last))
  if type(reply) ~= 'table' then
    return { reply or nil }
  elseif type(reply[2]) == 'table' then
    table.insert(reply[2], reply[1])
    return reply[2]
  end
  return reply
end

local checks = {
  SameReply = function(items, expected) return version_of('', items) == expected end,
  SameLength = function(items, expected) return #items == tonumber(expected) end,
  Equal = function(items, expected) return tostring(items[1]) == expected end,
  Above = function(items, expected) return items[1] > tonumber(expected) end,
}

local function all_hold(steps)
  for _, step in ipairs(steps) do
    if checks[step.role] and not checks[step.role](run(step), step.expected) then
      return false
    end
  end
  return true
end
