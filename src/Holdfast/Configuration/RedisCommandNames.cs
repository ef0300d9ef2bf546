namespace Holdfast.Configuration;

/// <summary>The commands of Redis and Valkey. A rule with a misspelled name would leave open what its writer has meant to forbid.</summary>
internal static class RedisCommandNames
{
    public const string Mistake =
        "names a command that Holdfast does not know from Redis: correct it. If it is a new command, remove it, because Holdfast lacks it";

    private static readonly string[] s_commands = """
        acl append arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop
        arring arscan arseek arset asking auth backup bgrewriteaof bgsave bitconvert bitcount bitfield bitfield_ro bitop bitpos
        bitrangeintarray bitroarop bless blmove blmovem blmpop blpop brpop brpoplpush bzmove bzmpop bzpopmax bzpopmin client
        cluster clusterscan command commandlog config copy dbsize debug decr decrby del delex delifeq digest discard dump echo
        eval eval_ro evalsha evalsha_ro exec exists expire expireat expiretime failover fcall fcall_ro flushall flushdb function
        geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch geosearchstore get
        getbit getdel getex getrange getset hdel hello hexists hexpire hexpireat hexpiretime hget hgetall hgetdel hgetex himport
        hincrby hincrbyfloat hkeys hlen hmget hmset hotkeys hpersist hpexpire hpexpireat hpexpiretime hpttl hrandfield hscan
        hset hsetex hsetnx hstrlen httl hvals incr incrby incrbyfloat increx info keys lastsave latency lcs lindex linsert llen
        lmove lmovem lmpop lolwut lpop lpos lpush lpushx lrange lrem lset ltrim memory mget migrate module monitor move mset
        msetex msetnx multi object persist pexpire pexpireat pexpiretime pfadd pfcount pfdebug pfmerge pfselftest phdel phget
        phgetall phmget phmset phpathcount phpathdel phpathexists phpathscan phprefixes phscan phset ping psetex psubscribe
        psync pttl publish pubsub punsubscribe quit randomkey readonly readwrite rename renamenx replconf replicaof reset
        restore restore-asking role rpop rpoplpush rpush rpushx sadd saddex save scan scard script sdiff sdiffcard sdiffstore
        select sentinel set setbit setex setnx setrange sexpire sexpireat sexpiretime sflush shutdown sinter sintercard
        sinterstore sismember slaveof slowlog smembers smismember smove sort sort_ro spersist spexpire spexpireat spexpiretime
        spop spttl spublish srandmember srem sscan ssubscribe strlen sttl subscribe substr sunion sunioncard sunionstore
        sunsubscribe swapdb sync time touch trimslots ttl type unlink unsubscribe unwatch vadd vcard vdim vemb vgetattr vinfo
        vismember vlinks vrandmember vrange vrem vsetattr vsim wait waitaof watch xack xackdel xadd xautoclaim xcfgset xclaim
        xdel xdelex xgroup xidmprecord xinfo xlen xnack xpending xrange xread xreadgroup xrevrange xsetid xtrim zadd zcard
        zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount zmove zmovemember zmpop zmscore zpopmax zpopmin
        zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore
        zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore
        """.ReplaceLineEndings(" ").Split(' ');

    /// <summary>Only those of the commands that Holdfast has.</summary>
    private static readonly string[] s_subcommands = """
        client|caching client|capa client|getname client|getredir client|id client|import-source client|info client|kill
        client|list client|no-evict client|no-touch client|pause client|reply client|setinfo client|setname client|tracking
        client|trackinginfo client|unblock client|unpause cluster|addslots cluster|addslotsrange cluster|bumpepoch
        cluster|cancelslotmigrations cluster|count-failure-reports cluster|countkeysinslot cluster|delslots
        cluster|delslotsrange cluster|failover cluster|flushslot cluster|flushslots cluster|forget cluster|getkeysinslot
        cluster|getslotmigrations cluster|info cluster|keyslot cluster|links cluster|meet cluster|migrateslots cluster|migration
        cluster|myid cluster|myshardid cluster|nodes cluster|replicas cluster|replicate cluster|reset cluster|saveconfig
        cluster|set-config-epoch cluster|setslot cluster|shards cluster|slaves cluster|slot-stats cluster|slots
        cluster|syncslots command|count command|docs command|getkeys command|getkeysandflags command|info command|list
        config|get config|info config|resetstat config|rewrite config|set latency|doctor latency|graph latency|histogram
        latency|history latency|latest latency|reset memory|doctor memory|malloc-stats memory|purge memory|stats memory|usage
        module|list module|load module|loadex module|unload pubsub|channels pubsub|numpat pubsub|numsub pubsub|shardchannels
        pubsub|shardnumsub script|debug script|exists script|flush script|kill script|load script|show slowlog|get slowlog|len
        slowlog|reset
        """.ReplaceLineEndings(" ").Split(' ');

    /// <summary>The other commands that have subcommands.</summary>
    private static readonly string[] s_lackedContainers = """
        acl backup bless commandlog function himport hotkeys object sentinel xgroup xinfo
        """.Split(' ');

    /// <param name="name">In small letters. It can have a subcommand, as in <c>config|set</c>.</param>
    public static bool Contains(string name) =>
        name.Split('|') switch
        {
            [var command] => s_commands.Contains(command) || IsOfModule(command),
            [var command, var first] when HasSubcommands(command) => first == "help" || s_subcommands.Contains(name),
            [var command, _] => Contains(command),
            _ => false,
        };

    /// <summary>Whether an unknown name is more likely a typing error than a command of a later release.</summary>
    public static bool IsMisspelled(string name) =>
        !Contains(name) && s_commands.Concat(s_subcommands).Any(known => Spelling.IsWithin(edits: 1, name, known));

    /// <summary>Whether the text after a bar is an argument, as in <c>select|0</c>, and no subcommand.</summary>
    public static bool HasArgument(string name) =>
        name.Split('|') is [var command, _]
        && !HasSubcommands(command)
        && !s_lackedContainers.Contains(command)
        && !IsOfModule(command);

    private static bool IsOfModule(string command) => command.Split('.') is [not "", .., not ""];

    private static bool HasSubcommands(string command) =>
        s_subcommands.Any(name => name.StartsWith($"{command}|", StringComparison.Ordinal));
}
