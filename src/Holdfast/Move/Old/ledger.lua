-- The rules of the ledger of a move out, for copies.lua and draft.lua.
-- The ledger has 'c' and the name for a copy, 'h' and the name for a key that was handed over, and 'final' from the first of those on.
-- The score of 'h' is -1 - 2 * the last epoch in which Redis had the key, and 1 less once a client may have changed it. Version 0.5 writes inf.
-- After the changes, ARGV has 1 for a hand-over or else 0, and then the members of HandOver.cs.
local now = now_ms()
local hands_over, epoch = ARGV[rest] == '1', tonumber(ARGV[rest + 1])
local restores, is_for_write = ARGV[rest + 2] == '1', ARGV[rest + 3] == '1'
rest = rest + 4

-- Selects the ledger's database. Returns 'Closed' without a ledger, and 'Final' for a mirror that comes too late.
local function enter(ledger)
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

-- Returns the last epoch in which Redis had the key, and whether it may differ from the store's. Returns nil before the hand-over.
local function find_hand_over(ledger, name)
  local score = redis.call('ZSCORE', ledger, 'h' .. name)
  if not score then
    return nil
  elseif score == 'inf' then
    return 0, true
  end
  local code = -1 - tonumber(score)
  return math.floor(code / 2), code % 2 == 1
end

-- An evicted key is handed over again only if no client has written it. So a value that was read before a logout cannot undo it.
local function may_hand_over(ledger, name, key)
  local seen, is_changed = find_hand_over(ledger, name)
  if seen then
    return restores and seen < epoch and not is_changed and redis.call('EXISTS', key) == 0
  end
  return is_copy(ledger, name) or redis.call('EXISTS', key) == 0
end

local function note_copy(ledger, name, ends)
  redis.call('ZADD', ledger, ends == '0' and 'inf' or ends, 'c' .. name)
end

local function forget_copy(ledger, name)
  redis.call('ZREM', ledger, 'c' .. name, 'v' .. name)
end

-- Returns true if a hand-over in a later epoch would restore the key.
local function note_handed_over(ledger, name, key, is_written)
  local seen, is_changed = find_hand_over(ledger, name)
  local exists = redis.call('EXISTS', key) == 1
  is_changed = is_changed or is_for_write or not (seen or is_written)
  if exists or is_written or not seen then
    seen = math.max(seen or 0, epoch)
  end
  redis.call('ZADD', ledger, -1 - 2 * seen - (is_changed and 1 or 0), 'h' .. name)
  forget_copy(ledger, name)
  return restores and not exists and not is_changed
end
