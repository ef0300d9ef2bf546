namespace Holdfast.Configuration;

/// <summary>
/// The defaults of <c>--container</c>. Options or variables in the image would override the user's configuration file.
/// These defaults apply only to settings that the user has not given.
/// </summary>
internal static class ContainerDefaults
{
    /// <summary>Those of IPv4 too.</summary>
    private const string AllAddresses = "::";

    private const string DataFolder = "/data";

    /// <summary>The image has none of these, so one exists only if the volume of Bitnami's Redis is mounted.</summary>
    private static readonly string[] s_bitnamiFolders =
    [
        "/bitnami/redis/data",
        "/bitnami/valkey/data",
        "/bitnami/redis",
        "/bitnami/valkey",
        "/bitnami",
    ];

    private static readonly string[] s_redisListener =
    [
        "redis.listen_address",
        "redis.listen_port",
        "redis.tls_port",
        "redis.socket",
    ];

    private static readonly SettingSource s_source = SettingSource.Default with { Place = "default of --container" };

    /// <summary>Replaces the built-in file, which names loopback.</summary>
    public static Stream OpenBuiltIn() => new MemoryStream("service_name: holdfast\n"u8.ToArray());

    /// <summary>Sets what has no source yet.</summary>
    public static void Apply(HoldfastOptions options, Dictionary<string, SettingSource> sources)
    {
        if (sources.TryAdd("listen_address", s_source))
        {
            options.Service.ListenAddress = AllAddresses;
        }

        if (sources.TryAdd("storage.embedded.path", s_source))
        {
            options.Storage.Embedded.Path = FindDataFolder();
        }

        // While nobody has chosen a Redis listener, both protocols have the same addresses, and so admit the same clients.
        if (!s_redisListener.Any(sources.ContainsKey) && sources.TryAdd("http.enabled", s_source))
        {
            options.Service.IsHttpEnabled = true;
        }

        // As in the images of Redis, the network of the container decides who can connect.
        if (sources.TryAdd("redis.protected_mode", s_source))
        {
            options.Redis.IsProtected = false;
        }

        // Whoever asks for a socket may want no port.
        if (options.Redis.Socket is null && sources.TryAdd("redis.listen_port", s_source))
        {
            options.Redis.ListenPort = 6379;
        }

        // Whoever keeps HTTP on loopback must not find the same sessions open to Redis clients.
        if (sources.TryAdd("redis.listen_address", SettingSource.Follows("listen_address")))
        {
            var address = options.Service.ListenAddress;
            options.Redis.ListenAddress = address.Length == 0 ? AllAddresses : address;
        }
    }

    /// <summary>Beside Bitnami's volume, <c>/data</c> would be lost with the container. But a store that is there already stays in use.</summary>
    private static string FindDataFolder() =>
        File.Exists($"{DataFolder}/FORMAT") ? DataFolder : Array.Find(s_bitnamiFolders, Directory.Exists) ?? DataFolder;
}
