using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Holdfast.Access;

/// <summary>
/// The callers of an access file. Each line has a name, a credential, rights and key prefixes:
/// <c>wiki sha256:9f86… read,write enwiki:</c>.
/// </summary>
/// <param name="callers">By credential, as the file has it.</param>
internal sealed class AccessList(Dictionary<string, Caller> callers)
{
    public const string AllKeys = "*";

    /// <summary>The start of a token lets scanners find it in source code.</summary>
    public const string TokenStart = "holdfast_";
    public const int TokenBytes = 32;

    private const string TokenMarker = "sha256:";
    private const string CertificateMarker = "cert:";
    private const int MaxErrors = 100;
    private const int MaxNameLength = 64;

    /// <summary>The number of tokens and certificates.</summary>
    public int Count => callers.Count;

    /// <summary>Valid lines that may not mean what their writer expects.</summary>
    public IReadOnlyList<(int Line, string Message)> Warnings { get; private init; } = [];

    /// <summary>Returns the line for a new token.</summary>
    public static string Format(string name, ReadOnlySpan<byte> token, string rights, IReadOnlyList<string> prefixes) =>
        $"{name} {CredentialOf(token)} {rights} {(prefixes.Count == 0 ? AllKeys : string.Join(',', prefixes))}";

    /// <summary>Reads the lines of a file. Adds each error with its line number. No error repeats a credential.</summary>
    public static AccessList Parse(IEnumerable<string> lines, List<(int Line, string Message)> errors)
    {
        Dictionary<string, Caller> callers = new(new ConstantTimeComparer());
        List<(int Line, string Message)> warnings = [];
        var number = 0;
        foreach (var line in lines)
        {
            number++;
            var fields = AccessLine.Split(line);
            if (fields.Count == 0)
            {
                continue;
            }

            if (errors.Count >= MaxErrors)
            {
                break;
            }

            if (fields.Take(2).Any(IsSecret))
            {
                errors.Add(
                    (
                        number,
                        "this is a secret token, as 'holdfast token … >> FILE' writes it, and every reader of the file knows it: "
                            + "remove it and the line with its hash, and make a new one with 'holdfast token … --add-to FILE'"
                    )
                );
                continue;
            }

            if (fields.Count != AccessLine.Columns)
            {
                var hint =
                    fields.Count > AccessLine.Columns ? "; none of them can contain a space, and a comment starts with #" : "";
                errors.Add((number, $"expected a name, a credential, rights and key prefixes, found {fields.Count} words{hint}"));
                continue;
            }

            if (
                fields[0].Length > MaxNameLength
                || !fields[0].All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.')
            )
            {
                errors.Add((number, $"the name must have at most {MaxNameLength} letters, digits, dots, dashes and underscores"));
            }

            var rights = ParseRights(fields[2]);
            if (rights == Rights.None)
            {
                errors.Add((number, "the rights must be read, write, delete, list or flush, with commas between"));
            }

            var prefixes = AccessLine.SplitPrefixes(fields[3]);
            var hasAllKeys = prefixes is [AllKeys];
            if (!hasAllKeys && prefixes.Any(prefix => prefix.Length == 0 || prefix.Contains('*', StringComparison.Ordinal)))
            {
                errors.Add(
                    (number, $"the key prefixes must have commas between and no wildcard; a single {AllKeys} stands for all keys")
                );
            }

            if (warnings.Count < MaxErrors && prefixes.Any(AccessLine.IsDoubtful))
            {
                warnings.Add(
                    (
                        number,
                        "a key prefix has an unpaired quotation mark or starts with #, and keys must have this character too: "
                            + "remove it if they do not"
                    )
                );
            }

            Caller caller = new(
                fields[0],
                rights,
                hasAllKeys
                    ?
                    [
                        [],
                    ]
                    : [.. prefixes.Select(Encoding.UTF8.GetBytes)]
            );
            var isCertificate =
                fields[1].StartsWith(CertificateMarker, StringComparison.Ordinal) && fields[1].Length > CertificateMarker.Length;
            if (!isCertificate && !IsToken(fields[1]))
            {
                errors.Add(
                    (
                        number,
                        $"the credential must be {TokenMarker} and 64 hexadecimal digits, or {CertificateMarker} and a name; 'holdfast token' prints a line"
                    )
                );
            }
            else if (!callers.TryAdd(isCertificate ? fields[1] : fields[1].ToLowerInvariant(), caller))
            {
                errors.Add(
                    (number, isCertificate ? "another line has the same certificate name" : "another line has the same token")
                );
            }
        }

        // An editor may have emptied the file to write it again.
        if (callers.Count + errors.Count == 0)
        {
            errors.Add(
                (
                    Math.Max(number, 1),
                    "the file lists no caller, so nobody could use the sessions; to revoke the last token, replace its line with a new one"
                )
            );
        }

        return new(callers) { Warnings = warnings };
    }

    /// <summary>Returns null if no line has the credential.</summary>
    public Caller? Find(string credential) => callers.GetValueOrDefault(credential);

    public bool HasCaller(string name) => callers.Values.Any(caller => caller.Name == name);

    public static string CredentialOf(ReadOnlySpan<byte> token) => TokenMarker + Convert.ToHexStringLower(SHA256.HashData(token));

    /// <summary>Returns the credential of a client certificate by its common name, or null without a certificate.</summary>
    public static string? CredentialOf(X509Certificate2? certificate) =>
        certificate is null
            ? null
            : CertificateMarker
                + certificate
                    .SubjectName.EnumerateRelativeDistinguishedNames()
                    .FirstOrDefault(part => !part.HasMultipleElements && part.GetSingleElementType().Value == "2.5.4.3")
                    ?.GetSingleElementValue();

    /// <summary>Returns <see cref="Rights.None"/> for anything but names of rights.</summary>
    public static Rights ParseRights(string text)
    {
        var rights = text.Split(',')
            .Select(word => Array.Find(Enum.GetValues<Rights>(), right => ToText(right) == word))
            .ToList();
        return rights.Contains(Rights.None) ? Rights.None : rights.Aggregate((all, right) => all | right);
    }

    /// <summary>For messages: <c>read and write</c>.</summary>
    public static string ToText(Rights rights) =>
        rights.ToString().ToLowerInvariant().Replace(", ", " and ", StringComparison.Ordinal);

    private static bool IsSecret(string word) =>
        word.StartsWith(TokenStart, StringComparison.Ordinal)
        && word.Length == TokenStart.Length + (2 * TokenBytes)
        && word[TokenStart.Length..].All(char.IsAsciiHexDigit);

    private static bool IsToken(string credential) =>
        credential.StartsWith(TokenMarker, StringComparison.Ordinal)
        && credential.Length == TokenMarker.Length + (2 * SHA256.HashSizeInBytes)
        && credential[TokenMarker.Length..].All(char.IsAsciiHexDigit);

    /// <summary>Compares credentials in constant time. Attackers cannot predict hash codes, because .NET seeds them at random.</summary>
    private sealed class ConstantTimeComparer : IEqualityComparer<string>
    {
        public bool Equals(string? x, string? y) =>
            CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(x.AsSpan()), MemoryMarshal.AsBytes(y.AsSpan()));

        public int GetHashCode(string credential) => credential.GetHashCode(StringComparison.Ordinal);
    }
}
