using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Holdfast.Access;

/// <summary>
/// The callers of an access file. Each line has a name, a credential, rights and key prefixes:
/// <c>wiki sha256:9f86… read,write enwiki:</c>.
/// </summary>
/// <param name="callers">By credential, as the file has it. That of a password also has the name of its caller.</param>
public sealed class AccessList(Dictionary<string, Caller> callers)
{
    public const string AllKeys = "*";

    /// <summary>The start of a token lets scanners find it in source code.</summary>
    public const string TokenStart = "holdfast_";
    public const int TokenBytes = 32;
    public const int MaxNameLength = 64;

    public const string NoCaller = "lists no caller, so every token is refused: add one with 'holdfast token NAME --add-to FILE'";

    public const string TokenMarker = "sha256:";

    /// <summary>Stands before the hash of a password. Unlike a token, a password can be guessed.</summary>
    private const string PasswordMarker = "password:";
    private const string CertificateMarker = "cert:";
    private const int MaxErrors = 100;

    /// <summary>The credentials of all callers that have a password, by its hash. As on Redis, users can share a password.</summary>
    private readonly ILookup<string, string> _passwords = callers
        .Keys.Where(credential => credential.StartsWith(PasswordMarker, StringComparison.Ordinal))
        .ToLookup(credential => credential.Split(' ')[0][PasswordMarker.Length..], new ConstantTimeComparer());

    /// <summary>The number of tokens, passwords and certificates.</summary>
    public int Count => callers.Count;

    public bool HasPasswords => _passwords.Count > 0;

    /// <summary>Valid lines that may not mean what their writer expects.</summary>
    public IReadOnlyList<(int Line, string Message)> Warnings { get; private init; } = [];

    /// <summary>Returns the line for a token or a password.</summary>
    public static string Format(
        string name,
        ReadOnlySpan<byte> token,
        string rights,
        IReadOnlyList<string> prefixes,
        bool isPassword = false
    ) =>
        $"{name} {(isPassword ? PasswordMarker : "")}{CredentialOf(token)} {rights} {(prefixes.Count == 0 ? AllKeys : string.Join(',', prefixes))}";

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

            if (fields[0].Length > MaxNameLength || !fields[0].All(IsNameLetter))
            {
                errors.Add((number, $"the name must have at most {MaxNameLength} letters, digits, dots, dashes and underscores"));
            }

            var rights = ParseRights(fields[2]);
            if (rights == Rights.None)
            {
                errors.Add((number, "the rights must be read, write, delete, list, flush or users, with commas between"));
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
            if (Add(callers, fields[1], caller) is { } error)
            {
                errors.Add((number, error));
            }
        }

        if (callers.Count == 0)
        {
            warnings.Add((1, $"the file {NoCaller}"));
        }

        return new(callers) { Warnings = warnings };
    }

    /// <summary>Returns null if no line has the credential.</summary>
    public Caller? Find(string credential) => callers.GetValueOrDefault(credential);

    /// <summary>Returns the credential of the caller with this password and name, or null.</summary>
    public string? FindPassword(string hash, string? user) =>
        _passwords[hash].FirstOrDefault(credential => callers[credential].Name == user);

    /// <summary>Returns the credential of the caller with this password; null if there is none, or more than one.</summary>
    public string? FindUnsharedPassword(string hash) => _passwords[hash].ToList() is [var only] ? only : null;

    public static bool IsNameLetter(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.';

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

    /// <summary>Returns null, or the error of the credential.</summary>
    private static string? Add(Dictionary<string, Caller> callers, string credential, Caller caller)
    {
        if (credential.StartsWith(CertificateMarker, StringComparison.Ordinal) && credential.Length > CertificateMarker.Length)
        {
            return callers.TryAdd(credential, caller) ? null : "another line has the same certificate name";
        }

        if (IsToken(credential))
        {
            return callers.TryAdd(credential.ToLowerInvariant(), caller) ? null : "another line has the same token";
        }

        if (!credential.StartsWith(PasswordMarker, StringComparison.Ordinal))
        {
            return $"the credential must be {TokenMarker} and 64 hexadecimal digits, or {CertificateMarker} and a name; 'holdfast token' prints a line";
        }

        if (!IsToken(credential[PasswordMarker.Length..]))
        {
            return $"the file takes only the hash of a password, as {PasswordMarker}{TokenMarker} and 64 hexadecimal digits; "
                + "'holdfast token --ask-password' prints a line";
        }

        return callers.TryAdd($"{credential.ToLowerInvariant()} {caller.Name}", caller)
            ? null
            : "another line has the same name and password";
    }

    private static bool IsSecret(string word) =>
        word.StartsWith(TokenStart, StringComparison.Ordinal)
        && word.Length == TokenStart.Length + (2 * TokenBytes)
        && word[TokenStart.Length..].All(char.IsAsciiHexDigit);

    private static bool IsToken(string credential) =>
        credential.StartsWith(TokenMarker, StringComparison.Ordinal)
        && credential.Length == TokenMarker.Length + (2 * SHA256.HashSizeInBytes)
        && credential[TokenMarker.Length..].All(char.IsAsciiHexDigit);
}
