namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Scripts that must answer as on Redis, one on each line. Each gets the keys a and b, and the arguments 7 and three odd bytes.</summary>
internal static class ComparedScripts
{
    private const string Numbers = """
        return {10/2, 3.99, -3.99, 2^53, 1e100, tostring(10/2), tostring(1/3), tostring(1e15), tostring(2^53), tostring(1e-5)}
        return 10/2 .. '|' .. 0.1 + 0.2 .. '|' .. 1e100 .. '|' .. 1/0 .. '|' .. -1/0 .. '|' .. 123456789012345 .. '|' .. 2^63
        redis.call('mset', 'a', 0.1, 'b', 1e15, 'c', 2^63, 'd', 10/2) return redis.call('mget', 'a', 'b', 'c', 'd')
        return {5 % 3, -5 % 3, 5 % -3, '10' + 5, '0x10' * 1, ARGV[1] * 2, -ARGV[1], ' 3 ' + 1, ({[0x1]=0xff})[0x1]+0x10;}
        return {tostring('0x1p99999999999' + 1), tostring(-'0x1p-99999999999'), '0x1.8p1' * 2, tostring(tonumber('0x1p')), tostring(tonumber('0x.'))}
        local n = 0 for i = '1', '0x5', '2' do for j = i, 1, -1 do n = n + j end end return {n, '7' % '-4', '2' ^ '3', 9 / '3', '5' - 1}
        local t = setmetatable({}, {__add = function(a, b) return type(a) .. type(b) end}) return {'x' + t, t + '1', t + 1, (pcall(function() return 'x' + 1 end))}
        local h, n = '0x1p99999999999', 1 for i = 1, 3 do n = n + 1 if i == 2 then n = h end end return tostring(n)
        local n = 1 local function set() n = '0x1p99999999999' end set() for i = 1, 2 do i = n ARGV[1] = tostring(i * 2) end return {ARGV[1], tostring(n + 1)}
        local a, b = 1, 2 a = ARGV[3] or '0x1p99999999999' b = '0x1p' .. 99999999999 return {tostring(a + 1), tostring(-b)}
        return {tonumber('1e3'), tonumber(' 0x1F '), tonumber('z', 36), tostring(tonumber('')), tostring(tonumber('1 2')), tonumber('.5') * 2}
        return {math.floor(-1.5), math.ceil(1.2), math.max(1, '9', 3), math.min(4, 2), math.fmod(-7, 3), math.pow(2, 10), math.frexp(8)}
        math.randomseed(12) return {math.random(1000), math.random(5, 500000), tostring(math.random())}
        return string.format('%d|%5d|%-5d|%05d|%+d|%x|%#X|%o|%c|%%|%.3d', 3.7, 42, 42, -42, 1, 255, 255, 8, 65, 5)
        return string.format('%f|%.2f|%.0f|%.0f|%10.3f|%e|%.1E|%g|%g|%.17g|%.2f', 1.5, 2.675, 2.5, 3.5, -1, 12345.678, 0.00025, 1e20, 0.5, 0.1, 0.125)
        return string.format('%s|%5s|%-5s|%.2s|%q|%s', 'a', 'b', 'c', 'defg', 'x"\n\0\\', 1.0)
        return {bit.band(0xff, 0x0f, 6), bit.bor(1, 2), bit.bxor(3, 1), bit.bnot(0), bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-16, 2)}
        return {bit.tohex(255), bit.tohex(-1, -4), bit.tobit(2^32 + 5), bit.rol(1, 33), bit.ror(1, 1), bit.bswap(1)}
        """;

    private const string Language = """
        local function f(...) local x = 1 + (2 * (#KEYS + (#ARGV * #KEYS))) return select('#', ...), ... end return {f()}
        local function f(a, ...) local t = {...} return a, #t, select(-1, ...) end return {f(1, 2, 3)}
        return {unpack({1, 2, 3}, 2)}
        local t = {} for i = 1, 100 do t[#t + 1] = i end t[#t] = nil return {#t, #{1, nil, 3}, #'abc', #{}, table.getn(t), table.maxn({[7] = 1})}
        local t = {3, 1, 2} table.insert(t, 4) table.insert(t, 1, 9) table.remove(t, 2) table.sort(t) return table.concat(t, ',')
        local t = {'b', 'a', 'C', 'ab'} table.sort(t, function(x, y) return x > y end) return t
        local n = 0 for k, v in pairs({a = 1, b = 2, 3}) do n = n + v end for i, v in ipairs({5, 6, nil, 8}) do n = n + v end return n
        local t = {a = 1, b = 2, 3, 4} for k in pairs(t) do t[k] = nil end return type(next(t))
        local f = {} for i = 1, 3 do f[i] = function() i = i + 1 return i end end return {f[1](), f[1](), f[3]()}
        local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end return fib(15)
        local function down(n) if n == 0 then return 'end' end return down(n - 1) end return down(15000)
        local o = setmetatable({}, {__index = function(_, k) return k .. '!' end, __call = function(_, x) return x + 1 end}) return {o.x, o(1)}
        local o = setmetatable({}, {__concat = function(a, b) return 'c' end, __tostring = function() return 't' end}) return {1 .. 2 .. o .. 3, tostring(o)}
        local m = {__add = function() return 1 end, __eq = function() return true end} local a, b = setmetatable({}, m), setmetatable({}, m) return {a + b, a == b}
        local i = 0 repeat local j = i i = i + 1 until j > 3 while true do i = i + 1 if i > 9 then break end end return i
        return {'\.\65\x41', "a\"'", [[\.]], [==[]]]==]} -- it's '\q
        return {loadstring('return KEYS[1] .. ...')('x'), type(loadstring('return (')), type(loadstring('\27Lua')), _VERSION, type(_G.redis)}
        local a, b = 'x', 'y' local c = a .. b .. a a = b .. c return {a, b, c, #(a .. b) + #c, a .. (#b > 0 and 'p' or 'q')}
        local kept local ok = pcall(function() local v = 5 kept = function() return v end local function g() error('x') end g() end) local p, q, r, s = 1, 2, 3, 4 return kept()
        return {type(nil), type(cjson.null), type(type), tostring(nil), tostring(true), rawequal('a', 'a'), rawget({4}, 1), rawset({}, 1, 2)}
        """;

    private const string Strings = """
        redis.call('set', KEYS[1], ARGV[2] .. '\255') local v = redis.call('get', KEYS[1]) return {v, #v, v:upper(), v:reverse(), v:byte(1, -1)}
        return {('abcdef'):sub(2, -2), ('abc'):sub(-9, 9), ('abc'):sub(3, 2), ('ab'):rep(3), ('a'):rep(-1), string.char(0, 200), ('AÉ'):lower(), string.len(12)}
        return {{('a.b'):find('.', 1, true)}, {('hello'):find('l+')}, {('hello'):find('(l)(o)', -3)}, {('a'):find('b')}, {('abc'):find('', 9)}}
        return {{('k=v; x=12'):match('(%w+)=(%d+)$')}, ('  a b '):match('^%s*(.-)%s*$'), ('f(a(b))c'):match('%b()'), {('ab'):match('()b()')}}
        return {('THE (quick) fox'):match('%f[%l]%a+'), ('abab'):match('(ab)%1'), ('a-]z'):match('[]%-]+'), ('abc1'):match('[^a-b]+'), ('a'):match('b?a')}
        local t = {} for k, v in ('a=1,b=2'):gmatch('(%w)=(%w)') do t[#t + 1] = v .. k end for w in ('a,,b'):gmatch('[^,]*') do t[#t + 1] = w end return t
        return {{('hello'):gsub('l', '%0%%')}, {('abc'):gsub('', '-')}, {('aaa'):gsub('^a', 'b')}, {('a b'):gsub('(%w) (%w)', '%2%1')}, {('abc'):gsub('%w*', 'x')}}
        return {{('$a $b'):gsub('%$(%w)', {a = 1})}, {('abc'):gsub('.', function(c) if c ~= 'b' then return c:upper() end end, 2)}}
        return redis.sha1hex('') .. redis.sha1hex(ARGV[2])
        """;

    private const string Replies = """
        return {1, 'a', true, false, {2, {}}, nil, 3}
        return
        return {ok = 'fine\r\nreally'}
        return {err = 'MY own'}
        return {redis.status_reply('A'), redis.error_reply('B c'), redis.error_reply('word'), redis.error_reply('-X y'), redis.error_reply(1)}
        return {{double = 0.1}, {big_number = '123'}, {map = {a = 1}}, {set = {b = true}}, {verbatim_string = {format = 'txt', string = 'v'}}}
        redis.setresp(3) redis.call('hset', 'a', 'f', 'v') redis.call('sadd', 'b', 'm') return {true, false, redis.call('hgetall', 'a'), redis.call('smembers', 'b'), type(redis.call('get', 'c'))}
        redis.call('hset', 'a', 'f', 'v') return {redis.call('hgetall', 'a'), type(redis.call('get', 'b')), redis.call('set', 'b', 1), redis.call('incr', 'b')}
        redis.replicate_commands() redis.set_repl(redis.REPL_ALL) redis.log(redis.LOG_DEBUG, 'x') return redis.call('ping').ok
        redis.call('select', 3) redis.call('set', 'a', 'other') return redis.call('get', 'a')
        """;

    private const string Errors = """
        redis.call('set', 'a', 'kept') return redis.call('incr', 'a')
        redis.call('set', 'a', 'x') return {redis.pcall('lpush', 'a', 1), redis.pcall('nothing'), redis.pcall('get'), redis.pcall(), redis.pcall('get', {})}
        return {redis.pcall('multi'), redis.pcall('eval', 'return 1', 0), select(2, pcall(redis.call, 'incr'))}
        x = 1
        return missing
        redis.call = nil
        rawset(_G, 'x', 1)
        setmetatable(_G, {})
        getmetatable(_G).__index = {}
        return {pcall(function() return os end), pcall(function() return io end), pcall(function() return require end), pcall(function() return debug end), pcall(function() return dofile end)}
        error('boom')
        error({err = 'CODE text'})
        error('bare', 0)
        local function f() error('up', 2) end return {select(2, pcall(function() f() end)), select(2, pcall(error, {1}))}
        return {xpcall(function() error('a') end, function(e) return e .. '!' end)}
        assert(false, 'no')
        local t return t.x
        local t = {} return t.f()
        local t return 1 + t
        return 1 < 'a'
        return {} .. 'a'
        return ('a'):rep(2) .. string.rep()
        return string.find('a', '[a')
        return table.concat({{}})
        return {unpack({}, 1, 1e8)}
        redis.setresp(4)
        """;

    private const string Encodings = """
        cjson.encode_keep_buffer(true)
        return {cjson.encode({1, 'a/"\n\1\200', true, cjson.null, {}, {a = {0.1, 1e15}}}), cjson.encode({[1] = 1, [3] = 3}), cjson.encode({[0] = 1})}
        local v = cjson.decode(' {"a": [1, 2.5e1, null, false], "s": "\\u00e9\\ud83d\\ude00\\n\200"} ') return {v.a[2], v.a[3] == cjson.null, #v.a, v.s}
        local t = {} for i, s in ipairs({'', '{', '[1,]', '{"a" 1}', '1 2', 'x', '"a', '"\\q"', '{1:2}', '[1 2]', '{"a":1,}'}) do t[i] = select(2, pcall(cjson.decode, s)) end return t
        local t = {} t[1] = t return {select(2, pcall(cjson.encode, t)), select(2, pcall(cjson.encode, {[99] = 1})), select(2, pcall(cjson.encode, 1/0))}
        return cjson.decode(string.rep('[', 5000))
        return cmsgpack.pack(1, -1, -33, 200, 70000, 2^40, -2^40, 0.5, 0.1, 'a', ('b'):rep(40), true, nil, {}, {1, {2}}, {a = 1}, {[2] = 1})
        return {cmsgpack.unpack(cmsgpack.pack(1, -200, 2^40, 'a', {1, {2}}, ('c'):rep(300)))}
        local s = cmsgpack.pack({k = 0.1}, 2, 3) local at, v = cmsgpack.unpack_one(s) return {at, tostring(v.k), cmsgpack.unpack_limit(s, 5, at)}
        local t = {} t[1] = t return {cmsgpack.pack(t), select(2, pcall(cmsgpack.unpack, '\146\1')), select(2, pcall(cmsgpack.unpack, '\193'))}
        return {struct.pack('>I2<i4bBc3sx', 258, -2, -1, 255, 'abcd', 'z'), struct.pack('>dfl', 0.1, 0.5, -5), struct.pack('!4bi', 1, 2), struct.size('!bdh')}
        return {struct.unpack('>hBc0s<L', '\255\254\2abcd\0\1\0\0\0\0\0\0\0')}
        return {select(2, pcall(struct.unpack, 'i', 'a')) and 1, struct.unpack('d', 'x' .. struct.pack('d', 3), 2)}
        """;

    public static string[] All { get; } = string.Join('\n', Numbers, Language, Strings, Replies, Errors, Encodings).Split('\n');
}
