-- Applies all changes if there is no fence and all their conditions hold. The steps for large collections follow the changes.
if is_fenced then
  return 'Fenced'
end

-- Holdfast 0.3 would refuse ZADD only after the changes before it.
local function lacks_sorted_sets(change)
  use(change.database)
  local reply = not is_redis and redis.pcall('ZCARD', change.key)
  return type(reply) == 'table' and string.find(reply.err, 'Unknown Redis command', 1, true)
end

-- The version of a large collection is its type. The steps check the items that were read.
local function has_version(key, version)
  local kind = redis.call('TYPE', key).ok
  if counters[version] then
    return kind == version
  end
  local _, items = read(key, kind)
  return items and version_of(kind, items) == version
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
  local is_same = has_version(change.key, change.version)
    and (condition == 'SameValue' or end_of(change.key) == change.basis_end)
  return not is_same and 'Exists'
end

for _, change in ipairs(changes) do
  local obstacle = find_obstacle(change)
  if obstacle then
    return obstacle
  elseif change.ends == 'Kept' then
    -- Edits can empty a key for a moment, which drops its expiry. Lua rounds the latest possible one up to 2^63, which Redis refuses.
    use(change.database)
    change.ends = string.format('%.0f', math.min(end_of(change.key), 2 ^ 63 - 1024))
  end
end
local steps = steps_from(rest)
if not all_hold(steps) then
  return 'Exists'
end
for _, step in ipairs(steps) do
  if step.role == 'Edit' and not may_run(unpack(ARGV, step.first, step.last)) then
    return redis.error_reply("NOPERM this user has no permissions to run the '" .. string.lower(ARGV[step.first]) .. "' command")
  end
end
for _, step in ipairs(steps) do
  if step.role == 'Edit' then
    use(step.database)
    local edit = { writer = ARGV[step.first], key = ARGV[step.first + 1], first = step.first + 2, last = step.last }
    local expiries = surviving_expiries(edit, { unpack(ARGV, edit.first, edit.last) })
    run(step)
    restore_expiries(edit.key, expiries)
  end
end
-- A subscriber would take the key event "del" of a renamed key for a logout. If RENAME fails, the delete still removes the key.
for _, change in ipairs(changes) do
  if change.writer == 'RENAME' then
    use(change.database)
    succeeds('RENAME', change.key, ARGV[change.first])
  end
end
for _, change in ipairs(changes) do
  apply(change)
end
return 'Ok'
