namespace Holdfast.Configuration;

/// <summary>The variables in which the images of Redis and Valkey get their password.</summary>
/// <remarks>Applications read variables of the same names. So outside a container, they are probably not meant for Holdfast.</remarks>
internal static class ForeignPasswords
{
    /// <summary>In Bitnami's images, a file has priority.</summary>
    private static readonly string[] s_names =
    [
        "REDIS_PASSWORD_FILE",
        "REDIS_PASSWORD",
        "VALKEY_PASSWORD_FILE",
        "VALKEY_PASSWORD",
    ];

    private static readonly string[] s_namesOfFlags = ["REDIS_ARGS", "REDIS_EXTRA_FLAGS", "VALKEY_EXTRA_FLAGS"];

    /// <summary>Returns the name of such a variable if it is set, but the store is open.</summary>
    public static string? FindUnused(HoldfastOptions options, IReadOnlyDictionary<string, string> environment) =>
        options.RequiresLogin || options.Proxy.IsSet
            ? null
            : Array.Find(s_names, name => environment.GetValueOrDefault(name, "") != "")
                ?? Array.Find(s_namesOfFlags, name =>
                    environment.GetValueOrDefault(name, "").Contains("requirepass", StringComparison.Ordinal)
                );

    /// <summary>Returns the setting that means the same as a variable; null if the variable has flags for <c>redis-server</c>.</summary>
    public static Setting? SettingOf(string name) => s_names.Contains(name) ? PasswordSettingFor(name) : null;

    public static string DescribeIgnored(string name) =>
        $"{name} has no effect, so no client needs a password. To require it, set {PasswordSettingFor(name).Variable}.";

    public static string DescribeRefused(string name) =>
        $"{name}: has a password, but Holdfast would require none: "
        + $"set {PasswordSettingFor(name).Variable} to require it, or remove {name} from this container";

    private static Setting PasswordSettingFor(string name) =>
        Settings.ByPath[name.EndsWith("_FILE", StringComparison.Ordinal) ? "redis.password_file" : "redis.password"];
}
