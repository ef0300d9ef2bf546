-- Writes copies of a move out. The first change only names the ledger, and the others have a key of its database each.
-- After the changes, ARGV has 1 to hand the keys over or else 0, and then the name of each key in the ledger.
-- The ledger has 'c' and the name for a copy, 'h' and the name for a key that was handed over, and 'final' from the first of those on.
local ledger, hands_over, foreign = changes[1].key, ARGV[rest] == '1', 0
if (changes[1].database ~= '0' and not succeeds('SELECT', changes[1].database)) or redis.call('EXISTS', ledger) == 0 then
  return 'Closed'
elseif hands_over then
  -- A full Redis refuses only the first write of a script, and no ZREM. Reads and logouts must work, so a hand-over may exceed maxmemory.
  redis.call('ZREM', ledger, '')
  redis.call('ZADD', ledger, 'inf', 'final')
elseif redis.call('ZSCORE', ledger, 'final') then
  return 0
end
local now = now_ms()

for index = 2, #changes do
  local change, name = changes[index], ARGV[rest + index - 1]
  local copy_ends = redis.call('ZSCORE', ledger, 'c' .. name)
  local is_copy = copy_ends and (copy_ends == 'inf' or tonumber(copy_ends) >= now)
  if change.kind == 'Delete' then
    if is_copy then
      apply(change)
      redis.call('ZREM', ledger, 'c' .. name)
    else
      foreign = foreign + redis.call('EXISTS', change.key)
    end
  elseif not hands_over then
    redis.call('ZADD', ledger, change.ends == '0' and 'inf' or change.ends, 'c' .. name)
    apply(change)
  elseif not redis.call('ZSCORE', ledger, 'h' .. name) then
    if is_copy or redis.call('EXISTS', change.key) == 0 then
      apply(change)
    end
    redis.call('ZADD', ledger, 'inf', 'h' .. name)
    redis.call('ZREM', ledger, 'c' .. name)
  end
end

-- ZREMRANGEBYSCORE has no LIMIT, and a long script would hold up its clients.
local expired = redis.call('ZRANGEBYSCORE', ledger, 0, now - 1, 'LIMIT', 0, 1000)
if #expired > 0 then
  redis.call('ZREM', ledger, unpack(expired))
end
return foreign
