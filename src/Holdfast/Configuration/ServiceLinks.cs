namespace Holdfast.Configuration;

/// <summary>
/// The variables that Kubernetes gives a pod for each Service of its namespace. They can look like misspelt settings: the Service
/// <c>holdfast-cassandra</c> gives <c>HOLDFAST_CASSANDRA_PORT=tcp://10.0.0.7:9042</c>.
/// </summary>
internal static class ServiceLinks
{
    private const string HostSuffix = "_SERVICE_HOST";

    /// <summary>Each Service has a variable <c>NAME_SERVICE_HOST</c>, by which its other variables are known.</summary>
    public static bool Contains(string name, IReadOnlyDictionary<string, string> environment) =>
        environment
            .Keys.Where(key => key.EndsWith(HostSuffix, StringComparison.Ordinal))
            .Select(key => key[..^HostSuffix.Length])
            .Any(service =>
                name == service + HostSuffix
                || name.StartsWith($"{service}_SERVICE_PORT", StringComparison.Ordinal)
                || name.StartsWith($"{service}_PORT", StringComparison.Ordinal)
            );
}
