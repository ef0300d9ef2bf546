-- The commands that a large collection needs beyond those for a whole one, for read.lua and rights.lua. Each lacks its key.
local function item_commands(kind)
  local rename = { 'RENAME', KEYS[1] .. ':rights' }
  if kind == 'hash' then
    return { rename, { 'HSCAN', '0' }, { 'HGET', '' }, { 'HDEL', '' }, { 'HRANDFIELD' } }
  elseif kind == 'set' then
    return { rename, { 'SSCAN', '0' }, { 'SISMEMBER', '' }, { 'SREM', '' }, { 'SRANDMEMBER' } }
  elseif kind == 'zset' then
    return {
      rename, { 'ZSCAN', '0' }, { 'ZSCORE', '' }, { 'ZREM', '' }, { 'ZRANDMEMBER' }, { 'ZRANK', '' }, { 'ZCOUNT', '0', '0' },
      { 'ZLEXCOUNT', '-', '+' },
    }
  end
  return { rename, { 'LPUSH', '' }, { 'LTRIM', '0', '0' }, { 'LREM', '0', '' }, { 'LSET', '0', '' }, { 'LINSERT', 'BEFORE', '', '' } }
end

-- Redis 6 tells only by running the command. On a missing key, only LPUSH would change something.
local function is_forbidden(command)
  local missing = KEYS[1] .. ':rights'
  if has_expire_time or not is_redis then
    return not may_run(command[1], missing, unpack(command, 2))
  end
  local reply = command[1] ~= 'LPUSH' and redis.pcall(command[1], missing, unpack(command, 2))
  return type(reply) == 'table' and reply.err and string.find(reply.err, "can't run this command", 1, true)
end
