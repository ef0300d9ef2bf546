namespace Holdfast.Access;

/// <summary>The categories that Redis 7.0 gives those commands which Holdfast has. A test compares them with a real Redis.</summary>
public static class AclCategories
{
    /// <summary>Holdfast has no command of these.</summary>
    private static readonly HashSet<string> s_empty = Names(
        "array bitmap blocking bloom cms cuckoo geo hyperloglog json pathhash ratelimit search stream tdigest timeseries topk"
    );

    /// <summary>A command stands for all of its subcommands.</summary>
    private static readonly Dictionary<string, HashSet<string>> s_members = new(StringComparer.OrdinalIgnoreCase)
    {
        ["keyspace"] = Names(
            """
            copy dbsize del exists expire expireat expiretime flushall flushdb keys persist pexpire pexpireat pexpiretime pttl rename
            renamenx scan touch ttl type unlink
            """
        ),
        ["read"] = Names(
            """
            dbsize exists expiretime get getrange hexists hget hgetall hkeys hlen hmget hrandfield hscan hstrlen hvals keys lindex llen
            lpos lrange memory|usage mget pexpiretime pttl scan scard sdiff sinter sintercard sismember smembers smismember srandmember
            sscan strlen substr sunion touch ttl type zcard zcount zdiff zinter zintercard zlexcount zmscore zrandmember zrange
            zrangebylex zrangebyscore zrank zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion
            """
        ),
        ["write"] = Names(
            """
            append copy decr decrby del expire expireat flushall flushdb getdel getex getset hdel hincrby hincrbyfloat hmset hset hsetnx
            incr incrby incrbyfloat linsert lmove lmpop lpop lpush lpushx lrem lset ltrim mset msetnx persist pexpire pexpireat psetex
            rename renamenx rpop rpoplpush rpush rpushx sadd sdiffstore set setex setnx setrange sinterstore smove spop srem sunionstore
            unlink zadd zdiffstore zincrby zinterstore zmpop zpopmax zpopmin zrangestore zrem zremrangebylex zremrangebyrank
            zremrangebyscore zunionstore
            """
        ),
        ["set"] = Names(
            """
            sadd scard sdiff sdiffstore sinter sintercard sinterstore sismember smembers smismember smove spop srandmember srem sscan
            sunion sunionstore
            """
        ),
        ["sortedset"] = Names(
            """
            zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrandmember
            zrange zrangebylex zrangebyscore zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange
            zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore
            """
        ),
        ["list"] = Names(
            """
            lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange lrem lset ltrim rpop rpoplpush rpush rpushx
            """
        ),
        ["hash"] = Names(
            """
            hdel hexists hget hgetall hincrby hincrbyfloat hkeys hlen hmget hmset hrandfield hscan hset hsetnx hstrlen hvals
            """
        ),
        ["string"] = Names(
            """
            append decr decrby get getdel getex getrange getset incr incrby incrbyfloat mget mset msetnx psetex set setex setnx setrange
            strlen substr
            """
        ),
        ["pubsub"] = Names(
            """
            psubscribe publish pubsub punsubscribe spublish ssubscribe subscribe sunsubscribe unsubscribe
            """
        ),
        ["admin"] = Names(
            """
            bgsave client|kill client|list client|no-evict client|pause client|unblock client|unpause cluster|addslots
            cluster|addslotsrange cluster|bumpepoch cluster|count-failure-reports cluster|delslots cluster|delslotsrange cluster|failover
            cluster|flushslots cluster|forget cluster|meet cluster|replicas cluster|replicate cluster|reset cluster|saveconfig
            cluster|set-config-epoch cluster|setslot cluster|slaves config lastsave latency module role slowlog
            """
        ),
        ["fast"] = Names(
            """
            append auth dbsize decr decrby discard echo exists expire expireat expiretime get getdel getex getset hdel hello hexists hget
            hincrby hincrbyfloat hlen hmget hmset hset hsetnx hstrlen incr incrby incrbyfloat lastsave llen lpop lpush lpushx mget multi
            persist pexpire pexpireat pexpiretime ping pttl publish quit readonly readwrite renamenx reset role rpop rpush rpushx sadd
            scard select setnx sismember smismember smove spop spublish srem strlen time touch ttl type unlink unwatch watch zadd zcard
            zcount zincrby zlexcount zmscore zpopmax zpopmin zrank zrem zrevrank zscore
            """
        ),
        ["dangerous"] = Names(
            """
            bgsave client|kill client|list client|no-evict client|pause client|unblock client|unpause cluster|addslots
            cluster|addslotsrange cluster|bumpepoch cluster|count-failure-reports cluster|delslots cluster|delslotsrange cluster|failover
            cluster|flushslots cluster|forget cluster|meet cluster|replicas cluster|replicate cluster|reset cluster|saveconfig
            cluster|set-config-epoch cluster|setslot cluster|slaves config flushall flushdb info keys lastsave latency module role
            slowlog
            """
        ),
        ["connection"] = Names(
            """
            auth client command echo hello ping quit readonly readwrite reset select wait client|setinfo
            """
        ),
        ["transaction"] = Names(
            """
            discard exec multi unwatch watch
            """
        ),
        ["scripting"] = Names(
            """
            eval eval_ro evalsha evalsha_ro script
            """
        ),
    };

    /// <param name="category">In small letters, without its @.</param>
    public static bool Exists(string category) =>
        category is "all" or "slow" || s_members.ContainsKey(category) || s_empty.Contains(category);

    /// <inheritdoc cref="Exists"/>
    /// <param name="subcommand">Null for a command that has none.</param>
    public static bool Has(string category, string command, string? subcommand) =>
        category switch
        {
            "all" => true,
            "slow" => !Has("fast", command, subcommand),
            _ => s_members.TryGetValue(category, out var names)
                && (names.Contains(command) || (subcommand is not null && names.Contains($"{command}|{subcommand}"))),
        };

    private static HashSet<string> Names(string text) => new(text.Split([' ', '\r', '\n']), StringComparer.OrdinalIgnoreCase);
}
