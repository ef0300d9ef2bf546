using Holdfast.Protocols.Redis.Commands;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>The arguments that each command is sent with.</summary>
/// <remarks>
/// A word in small letters is drawn by <see cref="CommandGenerator"/>, and any other stands for itself. <c>a|b</c> is one of both, and
/// <c>a,b</c> is both. After such a part, <c>?</c> means once or never, and <c>*</c> up to three times. After <c>;</c> comes a further command.
/// </remarks>
internal static class CommandShapes
{
    private const string Life = "EX,seconds|PX,millis|EXAT,unixseconds|PXAT,unixmillis";
    private const string LifeOptions = "NX|XX|GT|LT|XX,GT|XX,LT|NX,GT|GT,LT?";

    /// <summary>Redis goes on counting a key whose end is in the past, until a command asks for it.</summary>
    private const string Sweep = "; EXISTS same";

    private const string Page = "LIMIT,count,count?";
    private const string Range = $"zset,index,index|zset,bound,bound,BYSCORE|unscored,lex,lex,BYLEX REV? {Page}";
    private const string Sources = "1,zset|2,zset,zset|2,zset,set|3,set,zset,zset|count,zset,zset";
    private const string Weights = "WEIGHTS,score|WEIGHTS,score,score|WEIGHTS,score,score|WEIGHTS,score,score,score?";
    private const string Aggregate = "AGGREGATE,SUM|AGGREGATE,MIN|AGGREGATE,MAX?";
    private const string AddUnscored = "; ZADD unscored 0 member 0 member 0 member";

    /// <summary>All commands but those for moves, users and the proxy, which Redis lacks. <see cref="MessageComparison"/> has those for messages.</summary>
    public static IReadOnlyList<string> Compared { get; } =
    [
        .. CommandTable
            .All.Select(command => command.Name)
            .Except([
                "EXPORTKEYS",
                "EXPORTPAGES",
                "EXPORTSEALED",
                "PROXY",
                "SESSIONS",
                .. MessageCommands.Rows.Select(row => row.Name),
            ])
            .Except(["BGSAVE", "LASTSAVE", "WAIT"]), // their replies depend on backups and replicas, and have their own tests
    ];

    public static IReadOnlyDictionary<string, string> ByName { get; } =
        new (string Names, string Shape)[]
        {
            ("GET GETDEL STRLEN INCR DECR", "string"),
            ("GETEX", $"string {Life}|PERSIST? {Life}|PERSIST|NX?{Sweep}"),
            ("GETRANGE SUBSTR", "string index index"),
            ("MGET", "string key*"),
            ("SET", $"string value NX|XX|GET|KEEPTTL? {Life}? NX|XX|GET|KEEPTTL|PERSIST|{Life}?{Sweep}"),
            ("SETNX GETSET APPEND", "string value"),
            ("SETEX", "string seconds value"),
            ("PSETEX", "string millis value"),
            ("MSET MSETNX", "string value string,value*"),
            ("SETRANGE", "string offset value"),
            ("INCRBY DECRBY", "string integer"),
            ("INCRBYFLOAT", "string float"),
            ("EXISTS TOUCH DEL UNLINK WATCH", "key key?"),
            ("TYPE TTL PTTL EXPIRETIME PEXPIRETIME PERSIST", "key"),
            ("RENAME RENAMENX", "key,key|string,string|hash,hash|set,set|list,list|zset,zset"),
            ("COPY", "key,key|string,string|hash,hash|set,set|list,list|zset,zset DB,database|REPLACE*"),
            ("EXPIRE", $"key seconds {LifeOptions}"),
            ("PEXPIRE", $"key millis {LifeOptions}"),
            ("EXPIREAT", $"key unixseconds {LifeOptions}"),
            ("PEXPIREAT", $"key unixmillis {LifeOptions}"),
            ("HGET HEXISTS HSTRLEN", "hash member"),
            ("HMGET HDEL", "hash member member*"),
            ("HGETALL HKEYS HVALS HLEN", "hash"),
            ("HRANDFIELD", "hash count|count,WITHVALUES?"),
            ("HSCAN", "hash cursor MATCH,pattern? COUNT 1000"),
            ("HSET HMSET", "hash member value member,value*"),
            ("HSETNX", "hash member value"),
            ("HINCRBY", "hash member integer"),
            ("HINCRBYFLOAT", "hash member float"),
            ("SMEMBERS SCARD", "set"),
            ("SISMEMBER", "set member"),
            ("SMISMEMBER SADD SREM", "set member member*"),
            ("SRANDMEMBER", "set count?"),
            ("SSCAN", "set cursor MATCH,pattern? COUNT 1000"),
            ("SINTER SUNION SDIFF", "set set*"),
            ("SINTERCARD", "1,set|2,set,set|count,set,set LIMIT,count*"),
            ("SPOP", "set count?; SCARD same; DEL same"), // the servers have drawn different members
            ("SMOVE", "set set member"),
            ("SINTERSTORE SUNIONSTORE SDIFFSTORE", "set set set*"),
            ("LLEN", "list"),
            ("LINDEX", "list index"),
            ("LRANGE LTRIM", "list index index"),
            ("LPOS", "list member RANK,rank|COUNT,count|MAXLEN,count*"),
            ("LPUSH RPUSH LPUSHX RPUSHX", "list member member* member*"),
            ("LSET LREM", "list index member"),
            ("LINSERT", "list BEFORE|AFTER member member"),
            ("LPOP RPOP", "list count?"),
            ("LMPOP", "1,list|2,list,list|count,list,list LEFT|RIGHT COUNT,count? COUNT,count?"),
            ("LMOVE", "list list LEFT|RIGHT LEFT|RIGHT"),
            ("RPOPLPUSH", "list list"),
            ("ZCARD", "zset"),
            ("ZSCORE ZRANK ZREVRANK", "zset member"),
            ("ZMSCORE ZREM", "zset member member*"),
            ("ZRANDMEMBER", "zset count|count,WITHSCORES?"),
            ("ZSCAN", "zset cursor MATCH,pattern? COUNT 1000"),
            (
                "ZADD",
                "zset CH|CH|CH|NX|XX|GT|LT|XX,GT|NX,XX|NX,LT|GT,LT? score,member|score,member,score,member,score,member|INCR,score,member"
            ),
            ("ZINCRBY", "zset score member"),
            ("ZPOPMIN ZPOPMAX", "zset count?"),
            ("ZMPOP", "1,zset|2,zset,zset|count,zset,zset MIN|MAX COUNT,count? COUNT,count?"),
            ("ZRANGE", $"{Range} WITHSCORES?"),
            ("ZRANGESTORE", $"zset {Range}"),
            ("ZREVRANGE", "zset index index WITHSCORES|WITHSCORES|REV|LIMIT,count,count?"),
            ("ZRANGEBYSCORE ZREVRANGEBYSCORE", $"zset bound bound WITHSCORES? {Page}"),
            ("ZRANGEBYLEX ZREVRANGEBYLEX", $"unscored lex lex {Page}{AddUnscored}"),
            ("ZCOUNT ZREMRANGEBYSCORE", "zset bound bound"),
            ("ZLEXCOUNT ZREMRANGEBYLEX", $"unscored lex lex{AddUnscored}"),
            ("ZREMRANGEBYRANK", "zset index index"),
            ("ZUNION ZINTER", $"{Sources} {Weights} {Aggregate} WITHSCORES?"),
            ("ZUNIONSTORE ZINTERSTORE", $"zset {Sources} {Weights} {Aggregate}"),
            ("ZDIFF", $"{Sources} WITHSCORES?"),
            ("ZDIFFSTORE", $"zset {Sources}"),
            ("ZINTERCARD", $"{Sources} LIMIT,count*"),
            ("SELECT", "database"),
            ("SCAN", "cursor MATCH,pattern? TYPE,type? COUNT 1000"),
            ("KEYS", "pattern"),
            ("FLUSHDB FLUSHALL", "SYNC|ASYNC?"),
            ("DBSIZE MULTI EXEC DISCARD UNWATCH QUIT RESET ROLE TIME READONLY READWRITE", ""),
            ("EVAL EVAL_RO", "script 1|1|1|1|count key value"),
            ("EVALSHA EVALSHA_RO", "digest 1|1|1|1|count key value"),
            ("SCRIPT", "LOAD,script|LOAD,script|LOAD,script|EXISTS,digest,digest|FLUSH|KILL"),
            ("AUTH ECHO", "value"),
            ("PING", "value?"),
            ("HELLO", "2|3|3|4|3,SETNAME,member?"),
            (
                "CLIENT",
                "SETNAME,member|GETNAME|KILL,member|KILL,ID,0|KILL,ID,X|KILL,ID,999999,SKIPME,member|LIST,ID,X|KILL,TYPE,NONE|KILL,TYPE,REPLICA|KILL,USER,NOBODY|LIST,TYPE,NONE|LIST,member"
            ),
            ("INFO", "SERVER|CLIENTS"),
            (
                "COMMAND",
                "GETKEYS,MSET,string,value,string,value|GETKEYS,GET,string|GETKEYS,ZUNIONSTORE,zset,numkeys,set,zset|INFO,NONE,NONE"
            ),
            ("CONFIG", "GET,DATABASES"),
            ("SLOWLOG", "LEN|RESET|GET|GET,count"),
            ("LATENCY", "LATEST|RESET"),
            ("MEMORY", "USAGE key SAMPLES,count* SAMPLES?"),
            ("MODULE", "LIST"),
            ("CLUSTER", "NODES"),
        }
            .SelectMany(row => row.Names.Split(' ').Select(name => (name, row.Shape)))
            .ToDictionary();
}
