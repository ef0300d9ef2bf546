namespace Holdfast.Configuration;

/// <summary>Warns of password variables from Redis images. Holdfast ignores these variables, because applications also set them.</summary>
internal static class ForeignPasswords
{
    private static readonly string[] s_names =
    [
        "REDIS_PASSWORD",
        "REDIS_PASSWORD_FILE",
        "VALKEY_PASSWORD",
        "VALKEY_PASSWORD_FILE",
    ];

    private static readonly string[] s_namesOfFlags = ["REDIS_ARGS", "REDIS_EXTRA_FLAGS", "VALKEY_EXTRA_FLAGS"];

    /// <summary>Returns a warning if such a variable is set, but the store is open.</summary>
    public static string? FindWarning(HoldfastOptions options, IReadOnlyDictionary<string, string> environment)
    {
        var name = Array.Find(s_names, name => environment.GetValueOrDefault(name, "") != "")
            ?? Array.Find(s_namesOfFlags, name =>
                environment.GetValueOrDefault(name, "").Contains("requirepass", StringComparison.Ordinal)
            );
        if (name is null || options.RequiresLogin || options.Proxy.IsSet)
        {
            return null;
        }

        var suffix = name.EndsWith("_FILE", StringComparison.Ordinal) ? "_FILE" : "";
        return $"{name} has no effect, so no client needs a password. To require it, set HOLDFAST__REDIS__PASSWORD{suffix}.";
    }
}
