-- Reads KEYS[2] and the following, until the reply has 4 MiB. ARGV[5] is their database, and ARGV[6] is 1 to get versions.
-- A collection with more items than ARGV[7], and about more bytes than ARGV[8], is only described.
local entries, reply_bytes = {}, 0

-- Returns the size that the collection would have if all items had the median size of a sample, and that sample.
local function estimate(key, kind, count)
  local sample = kind == 'list' and redis.call('LRANGE', key, 0, 8)
    or kind == 'zset' and redis.call('ZRANGE', key, 0, 8)
    or redis.pcall(kind == 'hash' and 'HSCAN' or 'SSCAN', key, 0)[2] or {} -- the user may lack the right
  local sizes = {}
  for index = 1, math.min(#sample, 30), kind == 'hash' and 2 or 1 do
    sizes[#sizes + 1] = 4 + #sample[index] + (kind == 'hash' and 4 + #sample[index + 1] or kind == 'zset' and 8 or 0)
  end
  table.sort(sizes)
  return 4 + count * (sizes[math.ceil(#sizes / 2)] or 4), sample
end

-- A user that may only read and write whole collections still moves those that fit.
local function may_use_items(kind)
  for _, command in ipairs(item_commands(kind)) do
    if is_forbidden(command) then
      return false
    end
  end
  return true
end

-- Fewer items can be too large as well. A store without pages sends no real count, and gets no estimates.
local most_items = tonumber(ARGV[7])
local estimated_above = most_items < 2 ^ 31 and math.min(most_items, 64) or most_items

use(ARGV[5])
for index = 2, #KEYS do
  local key, bytes, items, sample = KEYS[index], 0, false, false
  local kind = redis.call('TYPE', key).ok
  local count = counters[kind] and redis.call(counters[kind], key) or 0
  if count > estimated_above then
    bytes, sample = estimate(key, kind, count)
  end
  -- Without the rights for items, only the whole read can serve. So an estimate must be far too high to spare it.
  if bytes <= (count > most_items and tonumber(ARGV[8]) or most_bytes)
    or (bytes <= 4 * most_bytes and not may_use_items(kind)) then
    bytes, items = read(key, kind)
  end
  local version = items and ARGV[6] == '1' and version_of(kind, items) or '0'
  local loses_ttls = kind == 'hash' and next(field_expiries(key, items or sample or {}))
  -- Lua rounds the latest possible expiry up to 2^63, which no reply can hold. -1 stands for it.
  local ends = end_of(key)
  entries[index - 1] = { kind, bytes, ends < 2 ^ 63 and ends or -1, version, items or {}, loses_ttls and 1 or 0, count }
  reply_bytes = reply_bytes + (items and bytes or 0)
  if reply_bytes > 4 * 1024 * 1024 then
    break
  end
end
return { is_fenced and 1 or 0, now_ms(), entries }
