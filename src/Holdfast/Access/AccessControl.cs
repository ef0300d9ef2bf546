using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Access;

/// <summary>Finds the caller of each request, by <c>access.file</c> and <c>tls.client_ca</c>.</summary>
internal sealed class AccessControl
{
    private const string Scheme = "Bearer ";
    private const int MaxFileBytes = 4 * 1024 * 1024;
    private const int MaxTokenBytes = 256;
    private const int MaxLoggedErrors = 5;

    private static readonly UTF8Encoding s_strictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);
    private static readonly Caller s_anyCertificate = new("any", Rights.Read | Rights.Write | Rights.Delete, [[]]);

    private readonly string? _path;
    private readonly bool _needsCertificate;
    private volatile AccessList? _list;

    private AccessControl(string? path, bool needsCertificate)
    {
        (_path, _needsCertificate) = (path, needsCertificate);
        if (path is not null)
        {
            _list = Read(path, out var errors) ?? throw new IOException(string.Join(Environment.NewLine, errors));
        }
    }

    /// <summary>Whether callers can have tokens.</summary>
    public bool HasTokens => _list is not null;

    /// <summary>Returns null if the configuration restricts nobody.</summary>
    /// <exception cref="IOException">The access file has errors.</exception>
    public static AccessControl? Create(HoldfastOptions options) => options.AccessFile is null && options.Service.TlsClientCaPath is null
        ? null : new(options.AccessFile, options.Service.TlsClientCaPath is not null);

    /// <summary>Reads an access file. Returns null if it has errors, each as <c>FILE:LINE: message</c>.</summary>
    public static AccessList? Read(string path, out IReadOnlyList<string> errors)
    {
        List<(int Line, string Message)> found = [];
        try
        {
            using var file = File.OpenRead(path);
            var bytes = new byte[MaxFileBytes + 1]; // the length of a device is unknown
            var length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            if (length > MaxFileBytes)
            {
                throw new IOException($"the file is larger than {MaxFileBytes / 1024 / 1024} MiB");
            }

            var list = AccessList.Parse(s_strictUtf8.GetString(bytes, 0, length).TrimStart('\uFEFF').Split('\n').Select(line => line.TrimEnd('\r')), found);
            errors = [.. found.Select(error => $"{path}:{error.Line}: {error.Message}")];
            return found.Count == 0 ? list : null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or DecoderFallbackException)
        {
            errors = [$"{path}: {(unreadable is DecoderFallbackException ? "not valid UTF-8" : unreadable.Message)}"];
            return null;
        }
    }

    /// <summary>Reads the access file again. If it has errors, the old callers stay.</summary>
    public void Reload(ILogger logger)
    {
        if (_path is null)
        {
            return;
        }

        if (Read(_path, out var errors) is { } list)
        {
            _list = list;
            logger.AccessGiven(_path, list.Count);
        }
        else
        {
            logger.AccessNotReloaded(string.Join("; ", errors.Take(MaxLoggedErrors)));
        }
    }

    /// <summary>Returns null if the request has no valid credential.</summary>
    public Caller? Find(HttpContext context)
    {
        var certificate = AccessList.CredentialOf(context.Features.Get<ITlsConnectionFeature>()?.ClientCertificate);
        var authorization = context.Request.Headers.Authorization;
        if (authorization.Count == 0 || _list is null)
        {
            return Find(null, certificate);
        }

        return authorization is [{ } text] && text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) && text.Length <= Scheme.Length + MaxTokenBytes
            ? Find(AccessList.CredentialOf(Encoding.UTF8.GetBytes(text[Scheme.Length..].Trim(' '))), certificate) : null;
    }

    /// <summary>Returns null if nobody has these credentials. A token has priority over the certificate.</summary>
    public Caller? Find(string? token, string? certificate) => _needsCertificate && certificate is null ? null
        : _list is not { } list ? s_anyCertificate
        : (token ?? certificate) is { } credential ? list.Find(credential) : null;

    /// <summary>Logs who can use the sessions.</summary>
    /// <param name="access">Null if nobody is restricted.</param>
    public static void LogCallers(AccessControl? access, IEnumerable<IPEndPoint> listeners, ILogger logger)
    {
        if (access?._list is { } list)
        {
            logger.AccessGiven(access._path!, list.Count);
            return;
        }

        var reached = string.Join(" or ", listeners) + (access is null ? "" : " with a certificate of tls.client_ca");
        var isExposed = access is null && listeners.Any(listener => !IPAddress.IsLoopback(listener.Address));
        logger.AccessOpen(isExposed ? LogLevel.Warning : LogLevel.Information, reached);
    }
}

/// <summary>
/// The callers of an access file. Each line has a name, a credential, rights and key prefixes:
/// <c>wiki sha256:9f86… read,write enwiki:</c>.
/// </summary>
/// <param name="callers">By credential, as the file has it.</param>
internal sealed class AccessList(Dictionary<string, Caller> callers)
{
    public const string AllKeys = "*";

    private const string TokenMarker = "sha256:";
    private const string CertificateMarker = "cert:";
    private const int MaxErrors = 100;
    private const int MaxNameLength = 64;

    /// <summary>The number of tokens and certificates.</summary>
    public int Count => callers.Count;

    /// <summary>Returns the line for a new token.</summary>
    public static string Format(string name, ReadOnlySpan<byte> token, string rights, IReadOnlyList<string> prefixes) =>
        $"{name} {CredentialOf(token)} {rights} {(prefixes.Count == 0 ? AllKeys : string.Join(',', prefixes))}";

    /// <summary>Reads the lines of a file. Adds each error with its line number. No error repeats a credential.</summary>
    public static AccessList Parse(IEnumerable<string> lines, List<(int Line, string Message)> errors)
    {
        Dictionary<string, Caller> callers = new(new ConstantTimeComparer());
        var number = 0;
        foreach (var line in lines)
        {
            number++;
            var fields = line.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            if (fields.Length == 0 || fields[0][0] == '#')
            {
                continue;
            }

            if (errors.Count >= MaxErrors)
            {
                break;
            }

            if (fields.Length != 4)
            {
                errors.Add((number, $"expected a name, a credential, rights and key prefixes, found {fields.Length} words"));
                continue;
            }

            if (fields[0].Length > MaxNameLength || !fields[0].All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.'))
            {
                errors.Add((number, $"the name must have at most {MaxNameLength} letters, digits, dots, dashes and underscores"));
            }

            var rights = ParseRights(fields[2]);
            if (rights == Rights.None)
            {
                errors.Add((number, "the rights must be read, write or delete, with commas between"));
            }

            var prefixes = fields[3].Split(',');
            if (fields[3] != AllKeys && prefixes.Any(prefix => prefix.Length == 0 || prefix.Contains('*', StringComparison.Ordinal)))
            {
                errors.Add((number, $"the key prefixes must have commas between and no wildcard; a single {AllKeys} stands for all keys"));
            }

            Caller caller = new(fields[0], rights, fields[3] == AllKeys ? [[]] : [.. prefixes.Select(Encoding.UTF8.GetBytes)]);
            var isCertificate = fields[1].StartsWith(CertificateMarker, StringComparison.Ordinal) && fields[1].Length > CertificateMarker.Length;
            if (!isCertificate && !IsToken(fields[1]))
            {
                errors.Add((number, $"the credential must be {TokenMarker} and 64 hexadecimal digits, or {CertificateMarker} and a name; 'holdfast token' prints a line"));
            }
            else if (!callers.TryAdd(isCertificate ? fields[1] : fields[1].ToLowerInvariant(), caller))
            {
                errors.Add((number, isCertificate ? "another line has the same certificate name" : "another line has the same token"));
            }
        }

        // An editor may have emptied the file to write it again.
        if (callers.Count + errors.Count == 0)
        {
            errors.Add((Math.Max(number, 1), "the file lists no caller, so nobody could use the sessions; to revoke the last token, replace its line with a new one"));
        }

        return new(callers);
    }

    /// <summary>Returns null if no line has the credential.</summary>
    public Caller? Find(string credential) => callers.GetValueOrDefault(credential);

    public static string CredentialOf(ReadOnlySpan<byte> token) => TokenMarker + Convert.ToHexStringLower(SHA256.HashData(token));

    /// <summary>Returns the credential of a client certificate by its common name, or null without a certificate.</summary>
    public static string? CredentialOf(X509Certificate2? certificate) => certificate is null ? null
        : CertificateMarker + certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .FirstOrDefault(part => !part.HasMultipleElements && part.GetSingleElementType().Value == "2.5.4.3")?.GetSingleElementValue();

    /// <summary>Returns <see cref="Rights.None"/> for anything but names of rights.</summary>
    public static Rights ParseRights(string text)
    {
        var rights = text.Split(',')
            .Select(word => word switch { "read" => Rights.Read, "write" => Rights.Write, "delete" => Rights.Delete, _ => Rights.None }).ToList();
        return rights.Contains(Rights.None) ? Rights.None : rights.Aggregate((all, right) => all | right);
    }

    /// <summary>For messages: <c>read and write</c>.</summary>
    public static string ToText(Rights rights) => rights.ToString().ToLowerInvariant().Replace(", ", " and ", StringComparison.Ordinal);

    private static bool IsToken(string credential) => credential.StartsWith(TokenMarker, StringComparison.Ordinal)
        && credential.Length == TokenMarker.Length + (2 * SHA256.HashSizeInBytes) && credential[TokenMarker.Length..].All(char.IsAsciiHexDigit);

    /// <summary>Compares credentials in constant time. Attackers cannot predict hash codes, because .NET seeds them at random.</summary>
    private sealed class ConstantTimeComparer : IEqualityComparer<string>
    {
        public bool Equals(string? x, string? y) =>
            CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(x.AsSpan()), MemoryMarshal.AsBytes(y.AsSpan()));

        public int GetHashCode(string credential) => credential.GetHashCode(StringComparison.Ordinal);
    }
}

/// <summary>The rights that a line of the access file can give.</summary>
[Flags]
internal enum Rights
{
    None = 0,
    Read = 1,
    Write = 2,
    Delete = 4,
}

/// <summary>A program that may use sessions.</summary>
/// <param name="Rights">The rights for the keys below.</param>
/// <param name="Prefixes">The starts of these keys; an empty one stands for all keys.</param>
internal sealed record Caller(string Name, Rights Rights, IReadOnlyList<byte[]> Prefixes)
{
    /// <summary>Returns those of the needed rights that the caller does not have for a key.</summary>
    public Rights FindMissing(Rights needed, ReadOnlySpan<byte> key)
    {
        foreach (var prefix in Prefixes)
        {
            if (key.StartsWith(prefix))
            {
                return needed & ~Rights;
            }
        }

        return needed;
    }
}
