-- Writes copies of a move out. The first change only names the ledger, and the others have a key of its database each.
-- After the changes, ARGV has 1 to hand the keys over or else 0, and then the name of each key in the ledger.
local ledger, hands_over, foreign = changes[1].key, ARGV[rest] == '1', 0
local state = enter(changes[1], hands_over)
if state then
  return state == 'Final' and 0 or state
end

for index = 2, #changes do
  local change, name = changes[index], ARGV[rest + index - 1]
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
    if may_hand_over(ledger, name, change.key) then
      apply(change)
    end
    note_handed_over(ledger, name)
  end
end

-- ZREMRANGEBYSCORE has no LIMIT, and a long script would hold up its clients.
local expired = redis.call('ZRANGEBYSCORE', ledger, 0, now - 1, 'LIMIT', 0, 1000)
for _, copy in ipairs(expired) do
  forget_copy(ledger, string.sub(copy, 2))
end
return foreign
