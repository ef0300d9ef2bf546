using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Embedded.Files;

/// <summary>The file <c>LISTING</c>: a secret for listing that lies in the data folder, because the operator has named none.</summary>
/// <remarks>
/// In place of Redis, SCAN must work without a further setting. Whoever has the whole folder can then list the keys, as with the files of
/// Redis. Only a new store gets the file, and a backup leaves it out.
/// </remarks>
internal static class OwnSecret
{
    private const int HexDigits = 64;

    public static string PathIn(string folder) => Path.Combine(folder, "LISTING");

    public static void Create(string folder) =>
        AtomicFile.Write(PathIn(folder), Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(HexDigits, lowercase: true)));

    /// <summary>Returns no bytes without the file.</summary>
    /// <exception cref="IOException">The file is damaged, or cannot be read.</exception>
    public static byte[] Read(string folder) =>
        new FileInfo(PathIn(folder)) switch
        {
            { Exists: false } => [],
            { Length: HexDigits } file => File.ReadAllBytes(file.FullName),
            var file => throw new IOException(
                $"{file.FullName} is damaged. Delete it, and set listing.key_file. No session is lost by that."
            ),
        };

    /// <summary>A named secret replaces the folder's own, which goes on listing its keys until they have the new one.</summary>
    public static (ReadOnlyMemory<byte> Secret, ReadOnlyMemory<byte> Previous) Choose(EmbeddedStoreOptions options, byte[] own) =>
        options switch
        {
            { ListingSecret.IsEmpty: true } => (own, ReadOnlyMemory<byte>.Empty),
            { PreviousListingSecret.IsEmpty: true } when !options.ListingSecret.Span.SequenceEqual(own) => (
                options.ListingSecret,
                own
            ),
            _ => (options.ListingSecret, options.PreviousListingSecret),
        };
}
