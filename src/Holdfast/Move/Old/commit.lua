-- Applies all changes if there is no fence and all their conditions hold. KEYS[2] and the following have a key for each change.
-- From ARGV[5] on, each change has: its database, kind and condition, the version and the end of its basis, its own end,
-- the command that writes it, the number of its items, and those. Kinds and conditions are named as in Change.cs.
if is_fenced then
  return 'Fenced'
end

local changes, at = {}, 5
for index = 2, #KEYS do
  changes[index - 1] = {
    key = KEYS[index], database = ARGV[at], kind = ARGV[at + 1], condition = ARGV[at + 2],
    version = ARGV[at + 3], basis_end = tonumber(ARGV[at + 4]), ends = ARGV[at + 5], writer = ARGV[at + 6],
    first = at + 8, last = at + 7 + tonumber(ARGV[at + 7]),
  }
  at = changes[index - 1].last + 1
end

-- Holdfast 0.3 would refuse ZADD only after the changes before it.
local function lacks_sorted_sets(change)
  use(change.database)
  local reply = not is_redis and redis.pcall('ZCARD', change.key)
  return type(reply) == 'table' and string.find(reply.err, 'Unknown Redis command', 1, true)
end

local function find_obstacle(change)
  local condition = change.condition
  if change.writer == 'ZADD' and lacks_sorted_sets(change) then
    return 'NoSortedSets'
  elseif condition == 'Always' then
    return nil
  end
  use(change.database)
  if redis.call('EXISTS', change.key) == 0 then
    return condition ~= 'Absent' and 'NotFound'
  elseif condition == 'Absent' or condition == 'Present' then
    return condition == 'Absent' and 'Exists'
  end
  local kind, _, items = read(change.key)
  local is_same = items and version_of(kind, items) == change.version
    and (condition == 'SameValue' or end_of(change.key) == change.basis_end)
  return not is_same and 'Exists'
end

-- A hash is written anew, which would take the TTLs from its fields. Returns those that must be set again: of the fields that keep
-- their value, and of counters, as with HINCRBY.
local function surviving_expiries(change)
  local surviving = {}
  if not has_field_ttls or change.writer ~= 'HSET' or change.condition == 'Always' or redis.call('TYPE', change.key).ok ~= 'hash' then
    return surviving
  end
  local expiries = field_expiries(change.key, redis.call('HGETALL', change.key))
  for at = change.first, change.last, 2 do
    local before, after = expiries[ARGV[at]] and redis.call('HGET', change.key, ARGV[at]), ARGV[at + 1]
    if before and (before == after or (tonumber(before) and tonumber(after))) then
      surviving[ARGV[at]] = expiries[ARGV[at]]
    end
  end
  return surviving
end

local function apply(change)
  use(change.database)
  local expiries = surviving_expiries(change)
  if change.kind == 'Flush' then
    redis.call('FLUSHDB')
  elseif change.kind == 'Delete' or (change.kind == 'Put' and change.writer ~= 'SET') then
    redis.call('DEL', change.key)
  end
  -- unpack takes only a few thousand values.
  for first = change.first, change.last, 1000 do
    redis.call(change.writer, change.key, unpack(ARGV, first, math.min(first + 999, change.last)))
  end
  for field, expiry in pairs(expiries) do
    redis.call('HPEXPIREAT', change.key, string.format('%.0f', expiry), 'FIELDS', 1, field)
  end
  if change.kind ~= 'Put' and change.kind ~= 'Renew' then
    return
  elseif change.ends == '0' then
    redis.call('PERSIST', change.key)
  else
    redis.call('PEXPIREAT', change.key, change.ends)
  end
end

for _, change in ipairs(changes) do
  local obstacle = find_obstacle(change)
  if obstacle then
    return obstacle
  end
end
for _, change in ipairs(changes) do
  apply(change)
end
return 'Ok'
