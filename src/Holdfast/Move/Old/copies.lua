-- Writes copies of a move out. The first change only names the ledger, and the others have a key of its database each.
-- The rest of ARGV has the name of each key in the ledger. A check hands over a key whose value Redis has got already.
-- A mirror returns the number of other programs' keys, and a hand-over the number of keys that may still need their value.
local ledger, foreign, lacking = changes[1].key, 0, 0
local state = enter(changes[1])
if state then
  return state == 'Final' and 0 or state
end

for index = 2, #changes do
  local change, name = changes[index], ARGV[rest + index - 2]
  if change.kind == 'Delete' then
    if is_copy(ledger, name) then
      apply(change)
      forget_copy(ledger, name)
    else
      foreign = foreign + redis.call('EXISTS', change.key)
    end
  elseif not hands_over then
    note_copy(ledger, name, change.ends)
    redis.call('ZREM', ledger, 'v' .. name)
    apply(change)
  else
    local is_due = may_hand_over(ledger, name, change.key)
    local needs_value = is_due and change.kind == 'Check'
    if is_due and not needs_value then
      apply(change)
    end
    if needs_value or note_handed_over(ledger, name, change.key, is_due) then
      lacking = lacking + 1
    end
  end
end

-- ZREMRANGEBYSCORE has no LIMIT, and a long script would hold up its clients.
local expired = redis.call('ZRANGEBYSCORE', ledger, 0, now - 1, 'LIMIT', 0, 1000)
for _, copy in ipairs(expired) do
  forget_copy(ledger, string.sub(copy, 2))
end
return hands_over and lacking or foreign
