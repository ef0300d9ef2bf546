namespace Holdfast.Configuration;

/// <summary>The settings of Redis and Valkey that concern only their own memory, files, replicas and process.</summary>
internal static class RedisTuning
{
    /// <summary>Holdfast lacks these features, so even a name such as <c>replica-read-only</c> restricts nothing.</summary>
    private static readonly string[] s_lackedFeatures = "acllog cluster commandlog lazyfree rdma repl replica slave".Split(' ');

    private static readonly string[] s_firstWords = """
        active activedefrag activerehashing aof array auto backup bgsave bio crash dual hash hll io jemalloc latency lfu list
        log lua maxmemory oom rdb set shutdown slowlog stream syslog tcp vset zset
        """.ReplaceLineEndings(" ").Split(' ');

    private static readonly string[] s_names = """
        acl-pubsub-default always-show-logo appenddirname appendfilename appendfsync appendonly availability-zone backupdirname
        bind-source-addr busy-reply-threshold client-default-resp client-output-buffer-limit client-query-buffer-limit
        dbfilename disable-thp dynamic-hz enable-debug-assert enable-debug-command enable-module-command
        enable-protected-configs enable-script-debug extended-redis-compatibility hide-user-data-from-log hz ignore-warnings
        key-memory-histograms locale-collate logfile lookahead lua-enable-insecure-api lua-replicate-commands masterauth
        masteruser max-new-connections-per-cycle max-new-tls-connections-per-cycle min-replicas-max-lag min-slaves-max-lag
        no-appendfsync-on-rewrite off-cpu-tracking pidfile prefetch-batch-max-size primaryauth primaryuser proc-title-template
        propagation-error-behavior proto-max-bulk-len rdbchecksum rdbcompression sanitize-dump-payload save server-cpulist
        server_cpulist socket-mark-id stop-writes-on-bgsave-error supervised tls-auto-reload-interval tls-client-cert-file
        tls-client-key-file tls-client-key-file-pass tls-cluster tls-dh-params-file tls-expected-peer-name
        tls-prefer-server-ciphers tls-replication tls-session-cache-size tls-session-cache-timeout tls-session-caching
        tracking-table-max-keys
        """.ReplaceLineEndings(" ").Split(' ');

    public static bool Contains(string name)
    {
        var firstWord = name.Split('-', '_')[0];
        var isOfKnownFamily =
            s_lackedFeatures.Contains(firstWord)
            || (s_firstWords.Contains(firstWord) && !UnknownDirectives.MayRestrictAccess(name));
        return s_names.Contains(name)
            || (isOfKnownFamily && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_'));
    }
}
