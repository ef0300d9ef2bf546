namespace Holdfast.Engines.Cassandra.Cql.Transport;

/// <summary>How connections are encrypted, and which hosts are trusted.</summary>
public sealed record CqlTlsOptions
{
    /// <summary>A PEM file with the trusted authorities; null for those of the machine.</summary>
    public string? CertificateAuthorityPath { get; init; }

    /// <summary>A PEM file with the client's certificate and its intermediate certificates; null for none.</summary>
    public string? CertificatePath { get; init; }

    /// <summary>A PEM file with the certificate's key; null when <see cref="CertificatePath"/> also has the key.</summary>
    public string? KeyPath { get; init; }

    /// <summary>True when the certificate must contain the host's name, which is the default.</summary>
    public bool CheckHostName { get; init; } = true;

    /// <summary>The name in the certificates of all hosts; null when each certificate has the host's address.</summary>
    public string? ServerName { get; init; }

    /// <summary>Reads the files as a cluster does at its start, and connects to nothing.</summary>
    /// <exception cref="System.Security.Cryptography.CryptographicException">A file has the wrong content.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public void CheckFiles() => _ = new TlsClient(this);
}
