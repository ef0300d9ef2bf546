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
        var (options, places) = (configuration.Options, configuration.Places);
        var (move, proxy) = (options.Move, options.Proxy);
        var ofServer = options.Service
            is { TlsCertificatePath: { } certificate, TlsKeyPath: { } key, TlsClientCaPath: var clientCa }
            ? FileGroup.Check(places, [new("tls.cert", certificate), new("tls.key", key), new("tls.client_ca", clientCa)], () =>
                _ = new ServerCertificate(certificate, key, clientCa)
            )
            : [];
        return
        [
            .. ofServer,
            .. CheckClient("move", move.TlsCaPath, move.TlsCertificatePath, move.TlsKeyPath, () => _ = new ClientTls(move)),
            .. CheckClient("proxy", proxy.TlsCaPath, proxy.TlsCertificatePath, proxy.TlsKeyPath, () => _ = proxy.ReadTls()),
            .. engine.Capabilities.CheckFiles?.Invoke(places) ?? [],
        ];

        List<string> CheckClient(string section, string? caPath, string? certificatePath, string? keyPath, Action load) =>
            FileGroup.Check(
                places,
                [
                    new($"{section}.tls.ca", caPath),
                    new($"{section}.tls.cert", certificatePath),
                    new($"{section}.tls.key", keyPath),
                ],
                load
            );
    }
}
