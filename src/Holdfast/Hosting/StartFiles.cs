using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Options;

namespace Holdfast.Hosting;

/// <summary>Opens the certificates and keys of a configuration with the code that the server uses, and starts nothing.</summary>
internal static class StartFiles
{
    /// <summary>
    /// Returns each error as <c>FILE:LINE: message</c>. The store is not opened, because a running server has locked it.
    /// </summary>
    public static IEnumerable<string> Check(LoadedConfiguration configuration, IEngine engine)
    {
        var options = configuration.Options;
        List<string> errors = [];
        if (options.Service is { TlsCertificatePath: { } certificate, TlsKeyPath: { } key, TlsClientCaPath: var clientCa })
        {
            errors.AddRange(
                FileGroup.Check(
                    configuration.Places,
                    [new("tls.cert", certificate), new("tls.key", key), new("tls.client_ca", clientCa)],
                    () => _ = new ServerCertificate(certificate, key, clientCa)
                )
            );
        }

        var move = options.Move;
        errors.AddRange(
            FileGroup.Check(
                configuration.Places,
                [
                    new("move.tls.ca", move.TlsCaPath),
                    new("move.tls.cert", move.TlsCertificatePath),
                    new("move.tls.key", move.TlsKeyPath),
                ],
                () => _ = new ClientTls(move)
            )
        );
        var proxy = options.Proxy;
        errors.AddRange(
            FileGroup.Check(
                configuration.Places,
                [
                    new("proxy.tls.ca", proxy.TlsCaPath),
                    new("proxy.tls.cert", proxy.TlsCertificatePath),
                    new("proxy.tls.key", proxy.TlsKeyPath),
                ],
                () => _ = proxy.ReadTls()
            )
        );
        errors.AddRange(engine.Capabilities.CheckFiles?.Invoke(configuration.Places) ?? []);
        return errors;
    }
}
