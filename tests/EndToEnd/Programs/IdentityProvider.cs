using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Logging;

namespace Holdfast.Acceptance.Programs;

/// <summary>A provider of OpenID Connect on loopback that logs everybody in as ada. Only its newest refresh token is valid.</summary>
internal sealed class IdentityProvider : IAsyncDisposable
{
    public const string ClientId = "application";

    private readonly RSA _key = RSA.Create(2048);
    private readonly Lock _lock = new();
    private readonly WebApplication _server;
    private int _issued;

    public IdentityProvider()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _server = builder.Build();
        _server.Urls.Add("http://127.0.0.1:0");
        _server.Run(AnswerAsync);
    }

    public Uri Address => new(Issuer);

    /// <summary>How often a client has sent a refresh token that it had used before.</summary>
    public int ReusedTokens { get; private set; }

    private string Issuer => _server.Urls.Single();

    public Task StartAsync() => _server.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _key.Dispose();
    }

    private static IResult Json(JsonObject body, int status = 200) =>
        Results.Text(body.ToJsonString(), "application/json", null, status);

    private static string Encode(JsonObject part) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));

    private static IResult Authorize(IQueryCollection query)
    {
        Dictionary<string, string?> answer = new() { ["code"] = "code", ["state"] = query["state"] };
        return Results.Redirect(QueryHelpers.AddQueryString(query["redirect_uri"].ToString(), answer));
    }

    private async Task AnswerAsync(HttpContext context)
    {
        IResult result = context.Request.Path.Value switch
        {
            "/.well-known/openid-configuration" => Describe(),
            "/keys" => PublishKey(),
            "/authorize" => Authorize(context.Request.Query),
            "/token" => Issue(await context.Request.ReadFormAsync()),
            _ => Results.NotFound(),
        };
        await result.ExecuteAsync(context);
    }

    private IResult Describe() =>
        Json(
            new()
            {
                ["issuer"] = Issuer,
                ["authorization_endpoint"] = $"{Issuer}/authorize",
                ["token_endpoint"] = $"{Issuer}/token",
                ["jwks_uri"] = $"{Issuer}/keys",
            }
        );

    private IResult PublishKey()
    {
        RSAParameters key = _key.ExportParameters(includePrivateParameters: false);
        JsonObject published = new()
        {
            ["kty"] = "RSA",
            ["n"] = Base64Url.EncodeToString(key.Modulus),
            ["e"] = Base64Url.EncodeToString(key.Exponent),
        };
        return Json(new() { ["keys"] = new JsonArray(published) });
    }

    /// <summary>The access tokens are 1, 2, 3 and so on.</summary>
    private IResult Issue(IFormCollection form)
    {
        lock (_lock)
        {
            if (form["grant_type"] == "refresh_token" && form["refresh_token"] != $"refresh-{_issued}")
            {
                ReusedTokens++;
                return Json(new() { ["error"] = "invalid_grant" }, StatusCodes.Status400BadRequest);
            }

            _issued++;
            return Json(
                new()
                {
                    ["token_type"] = "Bearer",
                    ["expires_in"] = 3600,
                    ["access_token"] = $"{_issued}",
                    ["refresh_token"] = $"refresh-{_issued}",
                    ["id_token"] = SignIdentity(),
                }
            );
        }
    }

    private string SignIdentity()
    {
        JsonObject claims = new()
        {
            ["iss"] = Issuer,
            ["aud"] = ClientId,
            ["sub"] = "ada",
            ["email"] = "ada@example.org",
            ["exp"] = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds(),
        };
        string signed = $"{Encode(new() { ["alg"] = "RS256" })}.{Encode(claims)}";
        byte[] signature = _key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }
}
