using Holdfast.Watching.Stories;
using Xunit;

namespace Holdfast.Tests.Watching;

public sealed class CookiesTests
{
    [Theory]
    [InlineData("a key; with=anything", null, "a key; with=anything")]
    [InlineData("s%3Aab_c-d.sig%2Bna%2Fture", null, "sess:ab_c-d")]
    [InlineData("connect.sid=s:abcd.sig+na/ture", "shop:", "shop:abcd")]
    [InlineData(" PHPSESSID=ab%2Ccd ", null, "PHPREDIS_SESSION:ab,cd")]
    [InlineData(
        "Cookie: a=1; b=2; c=3; d=4; e=5; f=6; g=7; h=8; sessionid=\"abcd\"",
        null,
        ":1:django.contrib.sessions.cacheabcd"
    )]
    [InlineData("abcd", "shop", "shop:1:django.contrib.sessions.cacheabcd")]
    [InlineData("_shop_session=abc", null, "_session_id:2::ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")]
    [InlineData(
        "SESSION=MGI5YzZmMWUtNWEzZC00YzdiLTllMjEtN2Q0ZjhhNmIzYzEw",
        null,
        "spring:session:sessions:0b9c6f1e-5a3d-4c7b-9e21-7d4f8a6b3c10"
    )]
    [InlineData(
        "sessionId=k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa.bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb%2B%2Fc",
        null,
        "sess:k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa"
    )]
    [InlineData("sessionId=@fastify/session:v1.WyJhYmNkIiwiZWYiXQ.sig", null, "sess:abcd")]
    [InlineData("sessionid=abcd", "shop:", "shop:1:django.contrib.sessions.cacheabcd")]
    [InlineData(
        "SESSION=MGI5YzZmMWUtNWEzZC00YzdiLTllMjEtN2Q0ZjhhNmIzYzEw",
        "shop",
        "shop:sessions:0b9c6f1e-5a3d-4c7b-9e21-7d4f8a6b3c10"
    )]
    [InlineData(
        "k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa01234567",
        null,
        "laravel-database-laravel-cache-k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa01234567"
    )]
    [InlineData("rack.session=abc", null, "2::ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")]
    [InlineData("my_wiki_session=abcd", null, "my_wiki:MWSession:abcd")]
    [InlineData("enwikiUserName=Ada; enwikiSession=abcd", null, "enwiki:MWSession:abcd")]
    [InlineData("session=ab_c-d", null, "scs:session:ab_c-d")]
    [InlineData(
        "MTcwMDAwMDAwMHxOd3dBTkVGQlFVRkJRVUZCUVVGQlFVRkJRVUZCUVVGQlFVRkJRVUZCTWpNME5UWTNRa0pDUWtKQ1FrSkNRa0pDUWtKQ1FrSkNRa0k9fMjJysvMzc7P0NHS09TV1tfY2drb3N3e3-Dh4uPk5ebn",
        null,
        "session_AAAAAAAAAAAAAAAAAAAAAAAAAA234567BBBBBBBBBBBBBBBBBBBB"
    )]
    [InlineData(
        "login=MTcwMDAwMDAwMHxOd3dBTkVGQlFVRkJRVUZCUVVGQlFVRkJRVUZCUVVGQlFVRkJRVUZCTWpNME5UWTNRa0pDUWtKQ1FrSkNRa0pDUWtKQ1FrSkNRa0k9fMjJysvMzc7P0NHS09TV1tfY2drb3N3e3-Dh4uPk5ebn",
        null,
        "session_AAAAAAAAAAAAAAAAAAAAAAAAAA234567BBBBBBBBBBBBBBBBBBBB"
    )]
    public void A_pasted_text_leads_to_its_key(string text, string? prefix, string key) =>
        Assert.Contains(key, Cookies.KeysOf(text, prefix is null ? [] : [prefix]));

    [Theory]
    [InlineData("laravel_session=eyJpdiI6ImFiYz09IiwidmFsdWUiOiJ4IiwibWFjIjoieSJ9", "Laravel")]
    [InlineData("a=1; .AspNetCore.Session=CfDJ8Ab%2Bc", "ASP.NET Core")]
    [InlineData("PHPSESSID=abcd", null)]
    public void An_encrypted_cookie_is_recognized(string text, string? framework) =>
        Assert.Equal(framework, Cookies.FindEncrypter(text)?.Title);
}
