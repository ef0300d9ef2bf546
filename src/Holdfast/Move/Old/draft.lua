-- Writes a large collection of a move out in parts. They gather in a draft, which replaces the key in one step.
-- The changes name the ledger, the draft with the next items, the claim, and the key with its end. The rest of ARGV has the step,
-- the key's name in the ledger, its version, the text of the claim before and after this step, and the number of items.
-- Draft.cs names the results.
-- The ledger has 'v' and the name for the version of a copy, as a negative score. It has each draft and claim with the score -inf.
local ledger, draft, claim, target = changes[1].key, changes[2], changes[3].key, changes[4]
local step, name, version, before, after, items = unpack(ARGV, rest, rest + 5)
local ttl_ms, take_over_ms = 600000, 5000

local function discard(result)
  redis.call('UNLINK', draft.key, claim)
  redis.call('ZREM', ledger, draft.key, claim)
  return result
end

-- The count reveals a mirror that another client has edited, or has begun anew after an eviction.
local function has_current_mirror()
  local counters = { hash = 'HLEN', set = 'SCARD', zset = 'ZCARD', list = 'LLEN' }
  local counter = counters[redis.call('TYPE', target.key).ok]
  return counter and tonumber(redis.call('ZSCORE', ledger, 'v' .. name)) == tonumber(version)
    and redis.pcall(counter, target.key) == tonumber(items)
end

local state = enter(changes[1])
if state == 'Closed' then
  return state
end
local holder = redis.call('GET', claim)
local is_settled = state == 'Final' or (hands_over and not may_hand_over(ledger, name, target.key))
if is_settled or step == 'Discard' then
  if is_settled and hands_over then
    note_handed_over(ledger, name, target.key, false)
  end
  return holder == before and discard('Done') or 'Done'
end

if step == 'Begin' then
  if has_current_mirror() then
    if end_of(target.key) ~= tonumber(target.ends) then
      note_copy(ledger, name, target.ends)
      apply(target)
    end
    if hands_over then
      note_handed_over(ledger, name, target.key, true)
    end
    return 'Done'
  end
  -- A claim begins with 1 for a hand-over, which waits for no mirror.
  if holder and string.sub(holder, 1, 1) == string.sub(before, 1, 1) and redis.call('PTTL', claim) > ttl_ms - take_over_ms then
    return 'Busy'
  end
  redis.call('ZADD', ledger, '-inf', draft.key, '-inf', claim)
  redis.call('UNLINK', draft.key)
elseif holder ~= before or (step ~= 'First' and redis.call('EXISTS', draft.key) == 0) then
  return 'Busy'
elseif step == 'Publish' then
  -- The former copy leaves with the claim. RENAME would block Redis while it frees that copy, and UNLINK would send the event "del".
  succeeds('RENAME', target.key, claim)
  redis.call('RENAME', draft.key, target.key)
  apply(target)
  if hands_over then
    note_handed_over(ledger, name, target.key, true)
  else
    note_copy(ledger, name, target.ends)
    redis.call('ZADD', ledger, version, 'v' .. name)
  end
  return discard('Done')
else
  write(draft)
  redis.call('PEXPIRE', draft.key, ttl_ms)
end
redis.call('SET', claim, after, 'PX', ttl_ms)
return 'Open'
