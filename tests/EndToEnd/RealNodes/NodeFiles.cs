using System.Globalization;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>The configuration of the nodes. It has the names of settings of 4.0, which 5.0 also accepts.</summary>
internal sealed record NodeFiles(RunOptions Options, IReadOnlyList<string> Seeds, int StoragePort, int ClientPort)
{
    public const string KeystorePassword = "keystore";

    private const int Tokens = 16;

    // Small and quick to start, because the nodes share one machine. The waits of a start are shortened, and no timeout of a request is.
    private const string JvmOptions = """
        -Xms512m
        -Xmx512m
        -Xss512k
        -XX:+UseSerialGC
        -XX:TieredStopAtLevel=1
        -XX:+PerfDisableSharedMem
        -Djava.net.preferIPv4Stack=true
        -Dcassandra.ring_delay_ms=3000
        -Dcassandra.skip_wait_for_gossip_to_settle=0

        """;

    private const string Logging = """
        <configuration>
          <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
            <encoder><pattern>%level %msg%n</pattern></encoder>
          </appender>
          <appender name="file" class="ch.qos.logback.core.FileAppender">
            <file>${cassandra.logdir}/system.log</file>
            <encoder><pattern>%d{HH:mm:ss.SSS} %level %logger{0} %msg%n</pattern></encoder>
          </appender>
          <root level="INFO"><appender-ref ref="out"/><appender-ref ref="file"/></root>
        </configuration>
        """;

    public string Keystore => Path.Combine(Options.Work, "node.p12");

    public void Write(CassandraNode node)
    {
        Directory.CreateDirectory(Path.Combine(node.Folder, "conf", "triggers"));
        void File(string name, string text) => System.IO.File.WriteAllText(Path.Combine(node.Folder, "conf", name), text);

        File("cassandra.yaml", Settings(node) + (Options.IsSecure ? Security() + LocalLogins() : ""));
        File("cassandra-rackdc.properties", $"dc={node.DataCenter}\nrack={node.Name}\n");
        File("logback.xml", Logging);
        File("jvm-server.options", JvmOptions);

        // Unlike the original, this opens no JMX port, and keeps the data out of Cassandra's folder.
        File(
            "cassandra-env.sh",
            """
            JVM_OPTS="$JVM_OPTS -javaagent:$(ls "$CASSANDRA_HOME"/lib/jamm-*.jar)"
            cassandra_storagedir="$CASSANDRA_CONF/../data"

            """
        );

        // Of the options for each version of Java, only the choice of the collector is left out.
        foreach (string original in Directory.GetFiles(Path.Combine(Options.Home, "conf"), "jvm*-server.options"))
        {
            if (Path.GetFileName(original) is var name and not "jvm-server.options")
            {
                File(name, string.Join('\n', System.IO.File.ReadLines(original).Where(IsModuleOrProperty)) + "\n");
            }
        }
    }

    private static bool IsModuleOrProperty(string option) =>
        option.StartsWith("--add", StringComparison.Ordinal) || option.StartsWith("-D", StringComparison.Ordinal);

    // With given tokens and as seeds, all nodes can start at the same time.
    private string Settings(CassandraNode node)
    {
        Random random = new(node.Address.GetAddressBytes()[^1]);
        IEnumerable<string> tokens = Enumerable
            .Range(0, Tokens)
            .Select(_ => random.NextInt64(long.MinValue + 1, long.MaxValue).ToString(CultureInfo.InvariantCulture));
        return $"""
            cluster_name: holdfast
            num_tokens: {Tokens}
            initial_token: {string.Join(',', tokens)}
            auto_bootstrap: false
            partitioner: org.apache.cassandra.dht.Murmur3Partitioner
            endpoint_snitch: GossipingPropertyFileSnitch
            commitlog_sync: periodic
            commitlog_sync_period_in_ms: 10000
            auto_snapshot: false
            file_cache_size_in_mb: 32
            block_for_peers_timeout_in_secs: 3
            seed_provider:
              - class_name: org.apache.cassandra.locator.SimpleSeedProvider
                parameters:
                  - seeds: "{string.Join(',', Seeds)}"
            listen_address: {node.ListenAddress}
            broadcast_address: {node.Address}
            storage_port: {StoragePort}
            rpc_address: {node.Address}
            native_transport_port: {ClientPort}
            start_native_transport: true

            """;
    }

    // A node of 4.0 checks a password with its own replica. Later versions ask a quorum, so no client could reach a blind node.
    private string LocalLogins()
    {
        const string Setting = "auth_read_consistency_level";
        string original = File.ReadAllText(Path.Combine(Options.Home, "conf", "cassandra.yaml"));
        return original.Contains(Setting, StringComparison.Ordinal) ? $"{Setting}: LOCAL_ONE\n" : "";
    }

    private string Security() =>
        $"""
            authenticator: PasswordAuthenticator
            authorizer: {(Options.IsAsWikimedia ? "CassandraAuthorizer" : "AllowAllAuthorizer")}
            client_encryption_options:
              enabled: true
              optional: false
              keystore: {Keystore}
              keystore_password: {KeystorePassword}
              store_type: PKCS12
              accepted_protocols: [TLSv1.2, TLSv1.3]

            """;
}
