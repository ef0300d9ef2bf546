using System.Security.Cryptography;
using Holdfast.Configuration;

namespace Holdfast.Hosting;

/// <summary>Opens the certificates and keys of a configuration with the code that the server uses, and starts nothing.</summary>
internal static class StartFiles
{
    /// <summary>
    /// Returns each error as <c>FILE:LINE: message</c>. The store is not opened, because a running server has locked it.
    /// </summary>
    public static IEnumerable<string> Check(LoadedConfiguration configuration)
    {
        var options = configuration.Options;
        List<string> errors = [];
        if (options.Service is { TlsCertificatePath: { } certificate, TlsKeyPath: { } key, TlsClientCaPath: var clientCa })
        {
            errors.AddRange(CheckTogether(
                configuration,
                [new("tls.cert", certificate), new("tls.key", key), new("tls.client_ca", clientCa)],
                () => _ = new ServerCertificate(certificate, key, clientCa)));
        }

        if (options.Storage.Engine == StorageEngine.Cassandra && StoreFactory.Cluster(options, options.Cassandra!).Tls is { } tls)
        {
            errors.AddRange(CheckTogether(
                configuration,
                [new("cassandra.tls.ca", tls.CertificateAuthorityPath), new("cassandra.tls.cert", tls.CertificatePath),
                    new("cassandra.tls.key", tls.KeyPath)],
                tls.CheckFiles));
        }

        if (options.Storage.Engine == StorageEngine.Embedded && File.Exists(options.Storage.Embedded.Path))
        {
            errors.Add(
                $"{configuration.SourceOf("storage.embedded.path").Place}: storage.embedded.path: this is a file: name a folder");
        }

        return errors;
    }

    /// <summary>Opens each file. If all are there, checks their content, which must fit together.</summary>
    private static List<string> CheckTogether(LoadedConfiguration configuration, NamedFile[] files, Action load)
    {
        var given = files.Where(file => file.Path is not null).ToList();
        var reachable = given.Where(file => !configuration.OutOfReach.Contains(file.Setting)).ToList();
        List<string> errors = [];
        foreach (var (setting, path) in reachable)
        {
            if (FindFailure(() => File.OpenRead(path!).Dispose()) is { } failure)
            {
                errors.Add($"{configuration.SourceOf(setting).Place}: {setting}: the file cannot be read: {failure}");
            }
        }

        if (errors.Count == 0 && reachable.Count == given.Count && FindFailure(load) is { } unusable)
        {
            errors.Add($"{configuration.SourceOf(given[0].Setting).Place}: "
                + $"{string.Join(", ", given.Select(file => file.Setting))}: {unusable}");
        }

        return errors;
    }

    private static string? FindFailure(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            return failure.Message;
        }
    }

    private sealed record NamedFile(string Setting, string? Path);
}
