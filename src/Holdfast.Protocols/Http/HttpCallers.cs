using System.Text;
using Holdfast.Access;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Protocols.Http;

/// <summary>Finds the caller of an HTTP request by its bearer token and its certificate.</summary>
public static class HttpCallers
{
    private const string Scheme = "Bearer ";

    /// <summary>Returns null if the request has no valid credential.</summary>
    /// <param name="wait">For so long, the client must get no answer.</param>
    public static Caller? Find(this AccessControl access, HttpContext context, out TimeSpan wait)
    {
        wait = TimeSpan.Zero;
        var certificate = AccessList.CredentialOf(context.Features.Get<ITlsConnectionFeature>()?.ClientCertificate);
        var authorization = context.Request.Headers.Authorization;
        if (authorization.Count == 0 || !access.HasTokens)
        {
            return access.Find(null, certificate);
        }

        if (authorization is not [{ } text] || !text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        var token = Encoding.UTF8.GetBytes(text[Scheme.Length..].Trim(' '));
        return access.LogIn(token, certificate, new(context.Connection.RemoteIpAddress), out wait) is { } credential
            ? access.Find(credential, certificate)
            : null;
    }
}
