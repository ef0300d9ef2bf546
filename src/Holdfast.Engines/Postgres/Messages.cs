using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Postgres;

/// <summary>What messages between instances need of this store: a secret that the database does not have.</summary>
internal static class Messages
{
    private static readonly Limitation s_noSecret = new(
        $"PostgreSQL serves {Limitation.Asked} only with listing.key_file, because messages contain session ids and must be encrypted there",
        "Give all instances the same listing.key_file."
    );

    /// <inheritdoc cref="IEntryStore.MessageSecrets"/>
    public static string[] DeriveSecrets(params ReadOnlyMemory<byte>[] listingSecrets) =>
        [
            .. listingSecrets
                .Where(secret => !secret.IsEmpty)
                .Select(secret => Convert.ToHexString(IdSeal.Derive(secret.Span, "holdfast messages"u8)))
                .Distinct(),
        ];

    /// <inheritdoc cref="Capabilities.WhyUnsupported"/>
    public static Limitation? WhyUnsupported(Need need, bool hasSecret) =>
        need == Need.Messages && !hasSecret ? s_noSecret : null;
}
