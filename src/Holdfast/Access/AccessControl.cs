using System.Net;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Access;

/// <summary>Finds the caller of each request, by <c>access.file</c> and <c>tls.client_ca</c>.</summary>
internal sealed class AccessControl
{
    private const string Scheme = "Bearer ";
    private const int MaxTokenBytes = 256;
    private const int MaxLoggedErrors = 5;

    private static readonly Caller s_anyCertificate = new("any", Rights.Read | Rights.Write | Rights.Delete, [[]]);

    private readonly string? _path;
    private readonly bool _needsCertificate;
    private volatile AccessList? _list;

    private AccessControl(string? path, bool needsCertificate)
    {
        (_path, _needsCertificate) = (path, needsCertificate);
        if (path is not null)
        {
            _list = AccessFile.Read(path, out var errors) ?? throw new IOException(string.Join(Environment.NewLine, errors));
        }
    }

    /// <summary>Whether callers can have tokens.</summary>
    public bool HasTokens => _list is not null;

    /// <summary>Returns null if the configuration restricts nobody.</summary>
    /// <exception cref="IOException">The access file has errors.</exception>
    public static AccessControl? Create(HoldfastOptions options) => options.AccessFile is null && options.Service.TlsClientCaPath is null
        ? null : new(options.AccessFile, options.Service.TlsClientCaPath is not null);

    /// <summary>Reads the access file again. If it has errors, the old callers stay.</summary>
    public void Reload(ILogger logger)
    {
        if (_path is null)
        {
            return;
        }

        if (AccessFile.Read(_path, out var errors) is { } list)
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

/// <summary>The rights that a line of the access file can give.</summary>
[Flags]
internal enum Rights
{
    None = 0,
    Read = 1,
    Write = 2,
    Delete = 4,

    /// <summary>To see the keys that have the caller's prefixes.</summary>
    List = 8,

    /// <summary>To empty a database. It counts only for a caller with all keys.</summary>
    Flush = 16,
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
