using Holdfast.Users.Stories;
using Xunit;

namespace Holdfast.Tests.Users;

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
    public void A_pasted_text_leads_to_its_key(string text, string? prefix, string key) =>
        Assert.Contains(key, Cookies.KeysOf(text, prefix));
}
