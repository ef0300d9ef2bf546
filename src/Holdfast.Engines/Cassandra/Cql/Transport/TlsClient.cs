using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Cassandra.Cql.Transport;

/// <summary>The trusted authorities and the client's certificate, as last read. Thread-safe.</summary>
internal sealed class TlsClient
{
    private readonly CqlTlsOptions _options;
    private volatile ClientCertificates _certificates;

    /// <exception cref="CryptographicException">A file has no certificate, or the key belongs to another one.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public TlsClient(CqlTlsOptions options)
    {
        _options = options;
        _certificates = Read();
    }

    /// <inheritdoc cref="CqlCluster.ReloadCertificates"/>
    public void Reload() => _certificates = Read();

    public SslClientAuthenticationOptions For(IPEndPoint endpoint)
    {
        SslClientAuthenticationOptions tls = _certificates.OptionsFor(_options.ServerName ?? endpoint.Address.ToString());
        tls.EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13;
        tls.AllowRenegotiation = false;
        tls.CertificateRevocationCheckMode = X509RevocationMode.NoCheck;
        tls.CertificateChainPolicy?.DisableCertificateDownloads = true;
        tls.RemoteCertificateValidationCallback = (_, _, chain, errors) =>
            FindFault(errors, chain, endpoint) is { } fault ? throw new AuthenticationException(fault) : true;
        return tls;
    }

    /// <summary>Says why a node's certificate is refused, and which setting decides that. Null if it is accepted.</summary>
    private string? FindFault(SslPolicyErrors errors, X509Chain? chain, IPEndPoint endpoint)
    {
        if ((errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) != SslPolicyErrors.None)
        {
            IEnumerable<X509ChainStatusFlags> flags = chain?.ChainStatus.Select(status => status.Status).Distinct() ?? [];
            string details = string.Join(", ", flags.Select(flag => flag.ToString()).DefaultIfEmpty(errors.ToString()));
            return $"its certificate has expired, or is not signed by an authority in cassandra.tls.ca ({details})";
        }

        if (errors == SslPolicyErrors.None || !_options.CheckHostName)
        {
            return null;
        }

        const string TurnOff = "set cassandra.tls.enable_host_verification (or check_host_name) to false";
        return _options.ServerName is { } name
            ? $"its certificate does not have the name {name}: correct cassandra.tls.server_name, or {TurnOff}"
            : $"its certificate does not have the address {endpoint.Address}: set cassandra.tls.server_name to a name that "
                + $"the certificates of all nodes have, or {TurnOff}";
    }

    private ClientCertificates Read() => new(_options.CertificateAuthorityPath, _options.CertificatePath, _options.KeyPath);
}
