using System.Security.Cryptography;
using System.Text;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>The file <c>LISTING</c>: a secret for listing that lies in the data folder, because the operator has named none.</summary>
/// <remarks>
/// In place of Redis, SCAN must work without a further setting. Only a new store gets the file, and a backup leaves it out.
/// Without a password, the file has the secret itself. Otherwise each line has the secret as one <see cref="PasswordSeal"/> has sealed it.
/// </remarks>
internal static partial class OwnSecret
{
    private const int HexDigits = 64;
    private const int MostLines = 8;

    public static string PathIn(string folder) => Path.Combine(folder, "LISTING");

    /// <summary>Whether whoever has the folder can list its keys.</summary>
    public static bool IsReadable(string folder) =>
        File.Exists(PathIn(folder)) && File.ReadLines(PathIn(folder)).FirstOrDefault() is { Length: HexDigits };

    /// <param name="passwords">Each of them will open the secret.</param>
    public static void Create(string folder, IReadOnlyList<string> passwords) => Write(folder, Draw(), passwords, others: []);

    /// <summary>Returns the secret, or no bytes without the file. After a change of the password it is replaced, which logs nobody out.</summary>
    /// <param name="passwords">Those that may open the secret.</param>
    /// <param name="next">Those that shall open it from now on.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static byte[] Open(string folder, IReadOnlyList<string> passwords, IReadOnlyList<string> next, ILogger logger)
    {
        if (!File.Exists(PathIn(folder)))
        {
            return [];
        }

        string[] lines = [.. File.ReadLines(PathIn(folder)).Take(MostLines)];
        (string Line, string? Password, byte[] Secret)[] opened =
        [
            .. from line in lines
            from password in line.Length == HexDigits ? [null] : passwords.Cast<string?>()
            let bytes = password is null ? Encoding.ASCII.GetBytes(line) : PasswordSeal.Open(line, password)
            where bytes is not null
            select (line, password, bytes),
        ];

        if (opened is [] && next.Count == 0)
        {
            Closed(logger, PathIn(folder)); // its secret may only be mislaid, and a new one would hide all keys in silence
            return [];
        }

        // The oldest secret lists the keys that nobody has used since. The others are listed again at their next use.
        byte[] secret = opened is [.., var oldest] ? oldest.Secret : Draw();
        string?[] wanted = next.Count == 0 ? [null] : [.. next];
        if (opened.Select(one => one.Password).SequenceEqual(wanted))
        {
            return secret;
        }

        try
        {
            // The lines of an unknown password stay, in case the operator brings that password back.
            Write(folder, secret, next, others: opened is [] ? lines : []);
        }
        catch (IOException error)
        {
            NotWritten(logger, PathIn(folder), error.Message); // a full disk must not stop the start
            return opened is [] ? [] : secret;
        }

        if (opened is [])
        {
            Replaced(logger, PathIn(folder));
        }

        return secret;
    }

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

    private static byte[] Draw() => Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(HexDigits, lowercase: true));

    private static void Write(string folder, byte[] secret, IReadOnlyList<string> passwords, string[] others)
    {
        IEnumerable<string> own =
            passwords.Count == 0
                ? [Encoding.ASCII.GetString(secret)]
                : passwords.Select(password => PasswordSeal.Seal(secret, password));
        AtomicFile.Write(PathIn(folder), Encoding.ASCII.GetBytes(string.Join('\n', own.Concat(others).Take(MostLines))));
    }

    [LoggerMessage(
        863,
        LogLevel.Warning,
        "{File} is damaged, or needs an earlier password or secret, so listing has a new secret. No session is lost. "
            + "SCAN and KEYS find each key again after its next use"
    )]
    private static partial void Replaced(ILogger logger, string file);

    [LoggerMessage(
        866,
        LogLevel.Warning,
        "{File} is damaged, or needs a password or the secret of the storage, so SCAN and KEYS fail. No session is lost"
    )]
    private static partial void Closed(ILogger logger, string file);

    [LoggerMessage(864, LogLevel.Warning, "{File} cannot be written, so the next start tries again: {Reason}")]
    private static partial void NotWritten(ILogger logger, string file, string reason);

    /// <summary>What can seal the secret.</summary>
    /// <param name="Secrets">The lines of <c>storage.secret_file</c>. They are preferred, because they change less often.</param>
    internal sealed record Locks(IReadOnlyList<string> Secrets, IReadOnlyList<string> Passwords)
    {
        public IReadOnlyList<string> All => [.. Secrets.Take(MostLines), .. Passwords.Take(MostLines)];

        public IReadOnlyList<string> Best => [.. (Secrets.Count > 0 ? Secrets : Passwords).Take(MostLines)];
    }
}
