-- The rules of the ledger of a move out, for copies.lua and draft.lua.
-- The ledger has 'c' and the name for a copy, 'h' and the name for a key that was handed over, and 'final' from the first of those on.
local now = now_ms()

-- Selects the ledger's database. Returns 'Closed' without a ledger, and 'Final' for a mirror that comes too late.
local function enter(ledger, hands_over)
  if (ledger.database ~= '0' and not succeeds('SELECT', ledger.database)) or redis.call('EXISTS', ledger.key) == 0 then
    return 'Closed'
  elseif hands_over then
    -- A full Redis refuses only the first write of a script, and no ZREM. Reads and logouts must work, so a hand-over may exceed maxmemory.
    redis.call('ZREM', ledger.key, '')
    redis.call('ZADD', ledger.key, 'inf', 'final')
  elseif redis.call('ZSCORE', ledger.key, 'final') then
    return 'Final'
  end
end

local function is_copy(ledger, name)
  local ends = redis.call('ZSCORE', ledger, 'c' .. name)
  return ends and (ends == 'inf' or tonumber(ends) >= now)
end

local function may_hand_over(ledger, name, key)
  return not redis.call('ZSCORE', ledger, 'h' .. name) and (is_copy(ledger, name) or redis.call('EXISTS', key) == 0)
end

local function note_copy(ledger, name, ends)
  redis.call('ZADD', ledger, ends == '0' and 'inf' or ends, 'c' .. name)
end

local function forget_copy(ledger, name)
  redis.call('ZREM', ledger, 'c' .. name, 'v' .. name)
end

local function note_handed_over(ledger, name)
  redis.call('ZADD', ledger, 'inf', 'h' .. name)
  forget_copy(ledger, name)
end
