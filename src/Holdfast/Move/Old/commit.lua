-- Applies all changes if there is no fence and all their conditions hold. KEYS[2] and the following have a key for each change.
-- From ARGV[3] on, each change has: its database, kind and condition, the version and the end of its basis, its own end,
-- the command that writes it, the number of its items, and those. Kinds and conditions are named as in Change.cs.
if is_fenced then
  return 'Fenced'
end

local changes, at = {}, 3
for index = 2, #KEYS do
  changes[index - 1] = {
    key = KEYS[index], database = ARGV[at], kind = ARGV[at + 1], condition = ARGV[at + 2],
    version = ARGV[at + 3], basis_end = tonumber(ARGV[at + 4]), ends = ARGV[at + 5], writer = ARGV[at + 6],
    first = at + 8, last = at + 7 + tonumber(ARGV[at + 7]),
  }
  at = changes[index - 1].last + 1
end

local function find_obstacle(change)
  local condition = change.condition
  if condition == 'Always' then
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

local function apply(change)
  use(change.database)
  if change.kind == 'Flush' then
    redis.call('FLUSHDB')
  elseif change.kind == 'Delete' or (change.kind == 'Put' and change.writer ~= 'SET') then
    redis.call('DEL', change.key)
  end
  -- unpack takes only a few thousand values.
  for first = change.first, change.last, 1000 do
    redis.call(change.writer, change.key, unpack(ARGV, first, math.min(first + 999, change.last)))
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
