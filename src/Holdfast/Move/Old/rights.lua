-- Returns those commands of a move that the user may not run on KEYS[2], which does not exist. It changes nothing.
-- ARGV[5] says which commands, as in MoveRights.cs.
local key, forbidden = KEYS[2], {}
if ARGV[5] ~= 'WholeValues' then
  local lists = ARGV[5] == 'Drafts' and { { { 'UNLINK' }, { 'PEXPIRE', '1' }, { 'PTTL' } } }
    or { item_commands('hash'), item_commands('set'), item_commands('zset'), item_commands('list') }
  for _, commands in ipairs(lists) do
    for _, command in ipairs(commands) do
      forbidden[#forbidden + 1] = is_forbidden(command) and command[1] or nil
    end
  end
  return forbidden
end

local harmless = {
  { 'SET', key, '', 'XX' }, { 'DEL', key }, { 'PEXPIREAT', key, '1' }, { 'PERSIST', key }, { 'HGETALL', key }, { 'SMEMBERS', key },
  { 'LRANGE', key, '0', '-1' },
}
for _, command in ipairs(harmless) do
  local reply = redis.pcall(unpack(command))
  if type(reply) == 'table' and reply.err and not string.find(reply.err, 'OOM', 1, true) then
    forbidden[#forbidden + 1] = command[1]
  end
end

-- These would change something, or an old Holdfast lacks them. From version 7 on, Redis tells without running them.
if is_redis and has_expire_time then
  local others = {
    { 'HSET', key, '', '' }, { 'SADD', key, '' }, { 'RPUSH', key, '' }, { 'ZADD', key, '0', '' }, { 'ZRANGE', key, '0', '-1' },
    { 'SELECT', '1' }, { 'SCAN', '0' },
  }
  for _, command in ipairs(others) do
    if not redis.acl_check_cmd(unpack(command)) then
      forbidden[#forbidden + 1] = command[1]
    end
  end
end
return forbidden
