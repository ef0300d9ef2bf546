using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Messaging;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Telemetry;
using static System.FormattableString;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary><c>INFO</c>: those fields of Redis that have a true value here. They count the Redis clients of this instance.</summary>
/// <remarks>
/// A feature that Holdfast lacks has the values of a Redis that has never used it. There is no <c>run_id</c>, because a move from
/// this instance would start over whenever that changes.
/// </remarks>
internal static class ServerInfo
{
    /// <summary>The version whose answers Holdfast gives. Programs decide by it which commands they send.</summary>
    public const string RedisVersion = "7.0.15";

    private static readonly Section[] s_sections =
    [
        new("Server", Server),
        new("Clients", Clients),
        new("Memory", Memory),
        new("Persistence", Persistence),
        new("Stats", Stats),
        new("Replication", Replication),
        new("CPU", Processor),
        new("Commandstats", CommandStats, IsDefault: false),
        new("Errorstats", ErrorStats),
        new("Cluster", _ => ["cluster_enabled:0"]),
    ];

    public static async ValueTask<Reply> AnswerAsync(Call call)
    {
        var asked = Enumerable.Range(1, call.Arguments.Count - 1).Select(call.Arguments.WordAt).ToHashSet();
        var wantsAll = asked.Contains("ALL") || asked.Contains("EVERYTHING");
        var wantsDefault = wantsAll || asked.Count == 0 || asked.Contains("DEFAULT");
        var wantsKeyspace = wantsDefault || asked.Contains("KEYSPACE");
        var needsCount = wantsKeyspace || (asked.Contains("STATS") && call.Server.Sessions.Store.State.FindsExpiredByCounting);
        var counting = needsCount ? call.Server.Keyspace?.ReadAllAsync(withHidden: false) : null;
        var (result, counts) = counting is null ? default : await counting;

        StringBuilder text = new();
        foreach (var section in s_sections)
        {
            if ((section.IsDefault ? wantsDefault : wantsAll) || asked.Contains(section.Name.ToUpperInvariant()))
            {
                Append(text, section.Name, section.Read(call.Server));
            }
        }

        if (wantsKeyspace && counting is not null)
        {
            AppendKeyspace(text, call.Server, result, counts);
        }

        return Reply.Verbatim(text.ToString());
    }

    private static void Append(StringBuilder text, string section, IEnumerable<string> lines) =>
        text.Append(text.Length == 0 ? "# " : "\r\n# ").AppendJoin("\r\n", lines.Prepend(section)).Append("\r\n");

    private static string[] Server(RedisServer server) =>
        [
            $"redis_version:{RedisVersion}",
            $"holdfast_version:{ReleaseInfo.Version}",
            $"holdfast_plain_store:{(server.Sessions.Store.Supports(Need.MultiKeyCommits) ? 0 : 1)}",
            $"holdfast_messages:{(server.Sessions.Store.Supports(Need.Messages) ? 1 : 0)}",
            Invariant($"holdfast_databases:{server.Sessions.DatabaseCount}"),
            "redis_git_sha1:00000000",
            "redis_git_dirty:0",
            "redis_mode:standalone",
            $"os:{RuntimeInformation.OSDescription}",
            "gcc_version:0.0.0",
            Invariant($"arch_bits:{nint.Size * 8}"),
            Invariant($"process_id:{Environment.ProcessId}"),
            Invariant($"uptime_in_seconds:{(long)server.Uptime.TotalSeconds}"),
            Invariant($"uptime_in_days:{server.Uptime.Days}"),
        ];

    private static string[] Clients(RedisServer server) =>
        [
            Invariant($"connected_clients:{server.Clients.Connected}"),
            Invariant($"maxclients:{server.Sessions.Limits.Connections.Most}"),
            "blocked_clients:0",
            "tracking_clients:0",
            Invariant($"pubsub_clients:{server.Sessions.Broker.Subscriptions.Subscribers}"),
        ];

    /// <summary>The resident memory of the process, because the storage has memory outside .NET's heap.</summary>
    private static string[] Memory(RedisServer server)
    {
        var bytes = Environment.WorkingSet;
        using var process = Process.GetCurrentProcess();
        return
        [
            .. Size("used_memory", bytes),
            .. Size("used_memory_rss", bytes),
            .. Size("used_memory_peak", Math.Max(bytes, process.PeakWorkingSet64)),
            Invariant($"number_of_cached_scripts:{server.Scripts.Count}"),
            "maxmemory:0",
            "maxmemory_human:0B",
            "maxmemory_policy:noeviction",
            "mem_fragmentation_ratio:1.00", // used_memory_rss divided by used_memory
            "active_defrag_running:0",
        ];
    }

    private static string[] Size(string name, long bytes) =>
        [Invariant($"{name}:{bytes}"), Invariant($"{name}_human:{bytes / 1024.0 / 1024:F2}M")];

    /// <summary>The changes count from the start, even after a backup, because a move watches this number.</summary>
    private static string[] Persistence(RedisServer server) =>
        [
            "loading:0",
            Invariant($"rdb_changes_since_last_save:{server.Sessions.Gate.Commits}"),
            .. server.Backups is { } backups
                ? Backups(backups, server.Sessions.Time.GetUtcNow())
                : ["rdb_bgsave_in_progress:0", "rdb_last_bgsave_time_sec:-1", "rdb_current_bgsave_time_sec:-1", "rdb_saves:0"],
            "aof_enabled:0",
            "aof_rewrite_in_progress:0",
            "aof_rewrite_scheduled:0",
            "aof_last_rewrite_time_sec:-1",
            "aof_current_rewrite_time_sec:-1",
        ];

    private static IEnumerable<string> Backups(IBackgroundBackups backups, DateTimeOffset now)
    {
        var (isRecalled, activity) = (backups.Recalled.IsCompleted, backups.Activity);
        yield return $"rdb_bgsave_in_progress:{(activity.RunningSince is null ? 0 : 1)}";
        if (isRecalled)
        {
            yield return Invariant($"rdb_last_save_time:{activity.LastSave}");
            yield return $"rdb_last_bgsave_status:{(activity.HasFailed ? "err" : "ok")}";
        }

        yield return Invariant($"rdb_last_bgsave_time_sec:{(long?)activity.LastDuration?.TotalSeconds ?? -1}");
        yield return Invariant($"rdb_current_bgsave_time_sec:{(long?)(now - activity.RunningSince)?.TotalSeconds ?? -1}");
        yield return Invariant($"rdb_saves:{activity.Saves}");
    }

    private static string[] Stats(RedisServer server)
    {
        var commands = CommandTable.All.Sum(server.Metrics.ReadCalls);
        var subscriptions = server.Sessions.Broker.Subscriptions;
        var bytes = server.Clients.ReadBytes();
        return
        [
            Invariant($"total_connections_received:{server.Clients.Received}"),
            Invariant($"total_commands_processed:{commands}"),
            Invariant($"instantaneous_ops_per_sec:{server.CommandRate.Read(commands, server.Uptime)}"),
            Invariant($"total_net_input_bytes:{bytes.In}"),
            Invariant($"total_net_output_bytes:{bytes.Out}"),
            Invariant($"instantaneous_input_kbps:{server.InputRate.Read(bytes.In, server.Uptime) / 1024.0:F2}"),
            Invariant($"instantaneous_output_kbps:{server.OutputRate.Read(bytes.Out, server.Uptime) / 1024.0:F2}"),
            Invariant($"rejected_connections:{server.Sessions.Limits.Connections.Refused}"),
            "sync_full:0",
            "sync_partial_ok:0",
            "sync_partial_err:0",
            .. server.Sessions.Store.State.ExpiredKeys is { } read ? [Invariant($"expired_keys:{read()}")] : (string[])[],
            "evicted_keys:0",
            Invariant($"keyspace_hits:{server.Metrics.Hits}"),
            Invariant($"keyspace_misses:{server.Metrics.Misses}"),
            Invariant($"pubsub_channels:{subscriptions.CountTopics(TopicKind.Channel)}"),
            Invariant($"pubsub_patterns:{subscriptions.CountTopics(TopicKind.Pattern)}"),
            "latest_fork_usec:0",
            Invariant($"total_error_replies:{server.ErrorReplies.ByCode.Sum(code => code.Value)}"),
        ];
    }

    private static string[] Replication(RedisServer server) =>
        [
            "role:master",
            "connected_slaves:0",
            "holdfast_wait:1",
            "master_repl_offset:0",
            "second_repl_offset:-1",
            "repl_backlog_active:0",
            "repl_backlog_histlen:0",
        ];

    private static string[] Processor(RedisServer server)
    {
        var used = Environment.CpuUsage;
        return
        [
            Invariant($"used_cpu_sys:{used.PrivilegedTime.TotalSeconds:F6}"),
            Invariant($"used_cpu_user:{used.UserTime.TotalSeconds:F6}"),
            "used_cpu_sys_children:0.000000",
            "used_cpu_user_children:0.000000",
        ];
    }

    private static IEnumerable<string> CommandStats(RedisServer server) =>
        from command in CommandTable.All
        let calls = server.Metrics.ReadCalls(command)
        let time = server.Metrics.ReadTime(command).TotalMicroseconds
        where calls > 0
        select Invariant(
            $"cmdstat_{command.Name.ToLowerInvariant()}:calls={calls},usec={time:F0},usec_per_call={time / calls:F2}"
        ) + Invariant($",rejected_calls=0,failed_calls={server.Metrics.ReadErrors(command)}");

    private static IEnumerable<string> ErrorStats(RedisServer server) =>
        server.ErrorReplies.ByCode.Select(code => Invariant($"errorstat_{code.Key}:count={code.Value}"));

    /// <summary>Some clients connect only if INFO succeeds. So a count that fails is a line, and not an error or an empty database.</summary>
    /// <remarks>Tools take each line of this section for a database, and need all three parts. In Redis, an unknown average is 0.</remarks>
    private static void AppendKeyspace(
        StringBuilder text,
        RedisServer server,
        WriteResult result,
        List<(int Database, KeyCount Count)> counts
    )
    {
        if (result.Status != StoreStatus.Ok)
        {
            server.Sessions.Failures.Judge(StoreOperation.Read, result, default);
            Append(text, "Holdfast", ["holdfast_keyspace_unavailable:1"]);
            return;
        }

        Append(
            text,
            "Keyspace",
            counts.Select(one => Invariant($"db{one.Database}:keys={one.Count.Keys},expires={one.Count.Expiring},avg_ttl=0"))
        );
    }

    /// <param name="IsDefault">Whether INFO without arguments has it.</param>
    private sealed record Section(string Name, Func<RedisServer, IEnumerable<string>> Read, bool IsDefault = true);
}
