namespace Holdfast.Acceptance.Frameworks;

/// <summary>How an application reaches a store with a password or TLS.</summary>
/// <param name="Address">In the syntax of its framework.</param>
/// <param name="Authority">The file of the certificate that it trusts.</param>
internal sealed record ClientSetup(string Address, string Authority)
{
    public (string, string)[] Variables =>
        [("SSL_CERT_FILE", Authority), ("NODE_EXTRA_CA_CERTS", Authority), ("STORE_URL", Address)];

    /// <summary>Puts the address into a file of an example.</summary>
    public string ApplyTo(string text) =>
        text.Replace("redis://127.0.0.1:6379", Address, StringComparison.Ordinal)
            .Replace("tcp://127.0.0.1:6379", Address, StringComparison.Ordinal);
}
