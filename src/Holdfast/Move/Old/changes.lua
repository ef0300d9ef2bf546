-- Parses and applies changes, for commit.lua, copies.lua and draft.lua. KEYS[2] and the following have a key for each change.
-- From ARGV[5] on, each change has: its database, kind and condition, the version and the end of its basis, its own end,
-- the command that writes it, the number of its items, and those. Kinds and conditions are named as in Change.cs.
local changes, at = {}, 5
for index = 2, #KEYS do
  changes[index - 1] = {
    key = KEYS[index], database = ARGV[at], kind = ARGV[at + 1], condition = ARGV[at + 2],
    version = ARGV[at + 3], basis_end = tonumber(ARGV[at + 4]), ends = ARGV[at + 5], writer = ARGV[at + 6],
    first = at + 8, last = at + 7 + tonumber(ARGV[at + 7]),
  }
  at = changes[index - 1].last + 1
end

-- The index of the first argument after the changes.
local rest = at

-- A hash is written anew, which would take the TTLs from its fields. Returns those that must be set again: of the fields that keep
-- their value, and of counters, as with HINCRBY.
local function surviving_expiries(change, fields)
  local surviving = {}
  if not has_field_ttls or change.writer ~= 'HSET' or change.condition == 'Always' or redis.call('TYPE', change.key).ok ~= 'hash' then
    return surviving
  end
  local expiries = field_expiries(change.key, fields or redis.call('HGETALL', change.key))
  for at = change.first, change.last, 2 do
    local before, after = expiries[ARGV[at]] and redis.call('HGET', change.key, ARGV[at]), ARGV[at + 1]
    if before and (before == after or (tonumber(before) and tonumber(after))) then
      surviving[ARGV[at]] = expiries[ARGV[at]]
    end
  end
  return surviving
end

local function restore_expiries(key, expiries)
  for field, expiry in pairs(expiries) do
    redis.call('HPEXPIREAT', key, string.format('%.0f', expiry), 'FIELDS', 1, field)
  end
end

-- unpack takes only a few thousand values.
local function write(change)
  for first = change.first, change.last, 1000 do
    redis.call(change.writer, change.key, unpack(ARGV, first, math.min(first + 999, change.last)))
  end
end

local function succeeds(...)
  local reply = redis.pcall(...)
  return type(reply) ~= 'table' or not reply.err
end

-- A member has `width` items, and its name is the item at `offset` among those that are written.
local collections = {
  HSET = { kind = 'hash', remover = 'HDEL', width = 2, offset = 0 },
  SADD = { kind = 'set', remover = 'SREM', width = 1, offset = 0 },
  ZADD = { kind = 'zset', remover = 'ZREM', width = 2, offset = 1 },
  RPUSH = { kind = 'list' },
}

-- DEL would send the key event "del" for each edit of a collection. So its first member stays until a new one is written.
-- Returns false if the key must be deleted and written anew: it has another type, or the user lacks a right.
local function replace_in_place(change)
  local key, collection = change.key, collections[change.writer]
  if redis.call('TYPE', key).ok ~= collection.kind then
    return false
  elseif collection.kind == 'list' then
    if not succeeds('LTRIM', key, 0, 0) then
      return false
    end
    write(change)
    return succeeds('LTRIM', key, 1, -1)
  end
  local items, names = items_of(key, collection.kind), {}
  for at = 1, #items, collection.width do
    names[#names + 1] = items[at]
  end
  for first = 2, #names, 1000 do
    if not succeeds(collection.remover, key, unpack(names, first, math.min(first + 999, #names))) then
      return false
    end
  end
  -- The old first member may have another place now, so it goes before the others are written.
  if ARGV[change.first + collection.offset] ~= names[1] then
    redis.call(change.writer, key, unpack(ARGV, change.first, change.first + collection.width - 1))
    if not succeeds(collection.remover, key, names[1]) then
      return false
    end
  end
  write(change)
  return true
end

-- FLUSHALL flushes each database of Holdfast, which can have more than this server.
local function lacks(database)
  local reply = redis.pcall('SELECT', database)
  selected = nil
  return reply.err and string.find(reply.err, 'out of range', 1, true)
end

local function apply(change)
  if change.kind == 'Flush' and change.database ~= '0' and lacks(change.database) then
    return
  end
  use(change.database)
  local expiries = surviving_expiries(change)
  if change.kind == 'Flush' then
    redis.call('FLUSHDB')
  elseif change.kind == 'Delete' then
    if not (counters[change.version] and succeeds('UNLINK', change.key)) then -- UNLINK frees a large collection in the background
      redis.call('DEL', change.key)
    end
  elseif not collections[change.writer] then
    write(change)
  elseif not replace_in_place(change) then
    redis.call('DEL', change.key)
    write(change)
  end
  restore_expiries(change.key, expiries)
  if change.kind ~= 'Put' and change.kind ~= 'Renew' then
    return
  elseif change.ends == '0' then
    redis.call('PERSIST', change.key)
  else
    redis.call('PEXPIREAT', change.key, change.ends)
  end
end
