-- Reads KEYS[2] and the following, until the reply has 4 MiB. ARGV[5] is their database, and ARGV[6] is 1 to get versions.
local entries, reply_bytes = {}, 0
use(ARGV[5])
for index = 2, #KEYS do
  local kind, bytes, items = read(KEYS[index])
  local version = items and ARGV[6] == '1' and version_of(kind, items) or '0'
  local loses_ttls = kind == 'hash' and items and next(field_expiries(KEYS[index], items))
  -- Lua rounds the latest possible expiry up to 2^63, which no reply can hold. -1 stands for it.
  local ends = end_of(KEYS[index])
  entries[index - 1] = { kind, bytes, ends < 2 ^ 63 and ends or -1, version, items or {}, loses_ttls and 1 or 0 }
  reply_bytes = reply_bytes + (items and bytes or 0)
  if reply_bytes > 4 * 1024 * 1024 then
    break
  end
end
return { is_fenced and 1 or 0, now_ms(), entries }
