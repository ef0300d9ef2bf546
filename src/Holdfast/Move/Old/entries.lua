-- The start of read.lua and commit.lua. KEYS[1] is the fence, which lies in database 0.
-- ARGV[1] is 1 if the server has PEXPIRETIME, and ARGV[2] is the size of the largest value.
local has_expire_time, most_bytes = ARGV[1] == '1', tonumber(ARGV[2])
local is_fenced = redis.call('EXISTS', KEYS[1]) == 1
local selected = '0'

local function use(database)
  if database ~= selected then
    redis.call('SELECT', database)
    selected = database
  end
end

local function now_ms()
  local time = redis.call('TIME')
  return time[1] * 1000 + math.floor(time[2] / 1000)
end

-- 0 for never. Each read of an unchanged key must give the same end, so the clock must not tick between TIME and PTTL.
local function end_of(key)
  if has_expire_time then
    return math.max(redis.call('PEXPIRETIME', key), 0)
  end
  while true do
    local now, left = now_ms(), redis.call('PTTL', key)
    if left < 0 then
      return 0
    elseif now_ms() == now then
      return now + left
    end
  end
end

local counters = { hash = 'HLEN', set = 'SCARD', list = 'LLEN' }

local function items_of(key, kind)
  if kind == 'hash' then
    return redis.call('HGETALL', key)
  elseif kind == 'set' then
    return redis.call('SMEMBERS', key)
  end
  return redis.call('LRANGE', key, 0, -1)
end

-- Returns the type, the size as Holdfast would store it, and the items. A string has one item.
-- There are no items for a missing key, a type that Holdfast lacks, and a value that is too large.
local function read(key)
  local kind = redis.call('TYPE', key).ok
  if kind == 'string' then
    local bytes = redis.call('STRLEN', key)
    return kind, bytes, bytes <= most_bytes and { redis.call('GET', key) }
  elseif not counters[kind] then
    return kind, 0, false
  end

  local least_bytes = 4 + 4 * redis.call(counters[kind], key)
  if least_bytes > most_bytes then
    return kind, least_bytes, false
  end
  local items, bytes = items_of(key, kind), 4
  for _, item in ipairs(items) do
    bytes = bytes + 4 + #item
  end
  return kind, bytes, bytes <= most_bytes and items
end

-- Redis has no versions, so 60 bits of a hash of the content stand in.
local function version_of(kind, items)
  return string.sub(redis.sha1hex(cmsgpack.pack(kind, items)), 1, 15)
end
