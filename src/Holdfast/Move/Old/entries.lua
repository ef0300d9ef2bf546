-- The start of the other scripts. KEYS[1] is the fence, which lies in database 0.
-- ARGV[1] is 1 if the server has PEXPIRETIME, and ARGV[2] is 1 if fields can have TTLs. ARGV[3] is the size of the largest value.
-- ARGV[4] is the replication id of the primary that was checked, and empty for a Holdfast.
local has_expire_time, has_field_ttls, most_bytes, is_redis = ARGV[1] == '1', ARGV[2] == '1', tonumber(ARGV[3]), ARGV[4] ~= ''

-- A server that has no INFO in scripts is only checked once a second.
local replication = is_redis and redis.pcall('INFO', 'replication')
if type(replication) == 'string'
  and not (string.find(replication, 'role:master', 1, true) and string.find(replication, 'master_replid:' .. ARGV[4], 1, true)) then
  return 'Changed'
end

-- Unlike EXISTS, GET counts as a use, which keeps the fence from being evicted.
local is_fenced = redis.call('GET', KEYS[1]) ~= false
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

-- Only Redis 7 and later can tell without running the command. The check raises an error for a command that is renamed.
local function may_run(...)
  return not (is_redis and has_expire_time) or select(2, pcall(redis.acl_check_cmd, ...)) == true
end

local counters = { hash = 'HLEN', set = 'SCARD', list = 'LLEN', zset = 'ZCARD' }

local function items_of(key, kind)
  if kind == 'hash' then
    return redis.call('HGETALL', key)
  elseif kind == 'set' then
    return redis.call('SMEMBERS', key)
  elseif kind == 'zset' then
    return redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
  end
  return redis.call('LRANGE', key, 0, -1)
end

-- Returns the size as Holdfast would store it, and the items. A string has one item.
-- There are no items for a missing key, a type that Holdfast lacks, and a value that is too large.
local function read(key, kind)
  if kind == 'string' then
    local bytes = redis.call('STRLEN', key)
    return bytes, bytes <= most_bytes and { redis.call('GET', key) }
  elseif not counters[kind] then
    return 0, false
  end

  local least_bytes = 4 + 4 * redis.call(counters[kind], key)
  if least_bytes > most_bytes then
    return least_bytes, false
  end
  local items, bytes = items_of(key, kind), 4
  for index, item in ipairs(items) do
    local is_score = kind == 'zset' and index % 2 == 0
    bytes = bytes + (is_score and 8 or 4 + #item)
  end
  return bytes, bytes <= most_bytes and items
end

-- Returns the expiry of each field that has one. items are the fields and values of the hash.
local function field_expiries(key, items)
  local expiries = {}
  for first = 1, has_field_ttls and #items or 0, 2000 do
    local fields = {}
    for index = first, math.min(first + 1999, #items), 2 do
      fields[#fields + 1] = items[index]
    end
    for index, expiry in ipairs(redis.call('HPEXPIRETIME', key, 'FIELDS', #fields, unpack(fields))) do
      expiries[fields[index]] = expiry > 0 and expiry or nil
    end
  end
  return expiries
end

-- Redis has no versions, so 60 bits of a hash of the content stand in.
local function version_of(kind, items)
  return string.sub(redis.sha1hex(cmsgpack.pack(kind, items)), 1, 15)
end
