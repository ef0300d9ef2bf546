namespace Holdfast.Engines.Features;

/// <summary>The engine uses certificates, whose expiry is a metric.</summary>
internal interface ICertificates
{
    /// <summary>When the certificates expire, by setting. Asked once, after the store was opened.</summary>
    IReadOnlyList<(string Setting, DateTime Expiry)> ReadExpiries();
}
