-- Reads some items of the large collection KEYS[2]. ARGV[5] is its database, ARGV[6] its type, and ARGV[7] the memory that the
-- replies may take in Holdfast. The steps follow. The count is 0 if the key has another type now, or if a check fails.
local key, kind, steps, fenced = KEYS[2], ARGV[6], steps_from(8), is_fenced and 1 or 0
use(ARGV[5])
if redis.call('TYPE', key).ok ~= kind or not all_hold(steps) then
  return { fenced, 0, 0, {}, 0 }
end

local replies, bytes, loses_ttls = {}, 0, false
for _, step in ipairs(steps) do
  if not checks[step.role] then
    local items = run(step)
    replies[#replies + 1] = { step.role == 'Peek' and '' or version_of('', items), items }
    for _, item in ipairs(items) do
      bytes = bytes + 100 + (type(item) == 'string' and #item or 0)
    end
    loses_ttls = loses_ttls or (ARGV[step.first] == 'HSCAN' and next(field_expiries(key, items)))
  end
end
return { fenced, redis.call(counters[kind], key), bytes, bytes <= tonumber(ARGV[7]) and replies or {}, loses_ttls and 1 or 0 }
