using System.Text;
using Holdfast.Telemetry.Prefixes;
using Xunit;

namespace Holdfast.Tests.Telemetry;

/// <summary>Which start of a key is shown. In the keys of these tests, ID stands for a random id, and # for a number.</summary>
public sealed class PrefixRuleTests
{
    [Theory]
    [InlineData("enwiki:MWSession:ID", "enwiki:MWSession:")]
    [InlineData("zh_min_nanwiktionary:MWSession:ID", "zh_min_nanwiktionary:MWSession:")]
    [InlineData("centralauth:session:ID", "centralauth:session:")]
    [InlineData("centralauth:central-login-start-token:ID", "centralauth:central-login-start-token:")]
    [InlineData("PHPREDIS_SESSION:ID", "PHPREDIS_SESSION:")]
    [InlineData("spring:session:sessions:expires:ID", "spring:session:sessions:expires:")]
    [InlineData("_session_id:2::ID", "_session_id:")]
    [InlineData(":1:django.contrib.sessions.cacheID", ":1:django.contrib.sessions.cache")]
    [InlineData("sf_sID", "sf_s")]
    [InlineData("MyShop:cart:ID", "MyShop:cart:")]
    [InlineData("session:ID:data", "session:")]
    [InlineData("session:secret:ID", "session:")]
    [InlineData("session:secret:session:ID", "session:")]
    [InlineData("session:secret-session:ID", "session:")]
    [InlineData("user:alice@example.org:cart:#", "user:")]
    [InlineData("cart:#", "cart:")]
    [InlineData("sess:<b>\u001b[2J\":ID", "sess:")]
    public void A_prefix_ends_before_anything_that_may_be_an_id(string keys, string prefix) =>
        Assert.Equal([prefix], Shown(keys));

    [Theory]
    [InlineData("ID")]
    [InlineData("sessionID")]
    [InlineData("secret")]
    [InlineData("alice:cart:#")]
    [InlineData("alice:a_long_name_of_a_field_#")]
    [InlineData("alice:session:4fk29dk38vmq0s7d6a5c4b3e2r1t0p9o:#")]
    [InlineData("deadbeef:ID")]
    [InlineData("xk:ID")]
    [InlineData("\0\u00ff\u0001:ID")]
    [InlineData(":ID")]
    [InlineData("--:ID")]
    [InlineData("")]
    public void Keys_that_may_begin_with_an_id_have_no_prefix(string keys) => Assert.Empty(Shown(keys));

    [Theory]
    [InlineData("test2wiki:MWSession:ID", "*:MWSession:")]
    [InlineData("ID:session:data", "*:session:")]
    [InlineData("alice@example.org:session:ID", "*:session:")]
    [InlineData("alice.smith:session:ID", "*:session:")]
    [InlineData("user17:session:ID", "*:session:")]
    [InlineData("kQzXbWpLmnRt:token:ID", "*:token:")]
    [InlineData("qwhzkxnvbrtplmsdfgjcyuaeio:token:ID", "*:token:")]
    public void Keys_that_may_begin_with_an_id_show_only_the_words_after_it(string keys, string kind) =>
        Assert.Equal([kind], Shown(keys));

    [Fact]
    public void An_unknown_name_is_not_shown_for_the_few_sessions_of_one_user() =>
        Assert.Empty(Shown("alice:session:ID", count: 15));

    [Fact]
    public void Known_words_are_shown_from_the_first_key_on() => Assert.Equal(["sess:"], Shown("sess:ID", count: 1));

    [Fact]
    public void The_longest_prefix_of_the_settings_is_shown_as_text() =>
        Assert.Equal(["app1?s_"], Shown("app1\ns_ID", count: 1, "app1", "app1\ns_"));

    [Fact]
    public void A_prefix_has_a_limit() =>
        Assert.Equal(PrefixRule.MaxBytes, Assert.Single(Shown($"{string.Concat(Enumerable.Repeat("api:", 99))}ID")).Length);

    /// <summary>An id of MediaWiki.</summary>
    internal static string IdOf(Random random) => random.GetString("0123456789abcdefghijklmnopqrstuv", 32);

    private static List<string> Shown(string keys, int count = 200, params string[] named)
    {
        Random random = new(1);
        PrefixRule rule = new(named);
        var room = new byte[PrefixRule.MaxBytes];
        List<PrefixSample> samples = [];
        for (var number = 0; number < count; number++)
        {
            var key = keys.Replace("ID", IdOf(random), StringComparison.Ordinal)
                .Replace("#", $"{number}", StringComparison.Ordinal);
            var prefix = PrefixRule.TextOf(rule.PrefixOf(Encoding.Latin1.GetBytes(key), room, out var witnesses));
            samples.Add(new(prefix, witnesses, new(1, 0, 0)));
        }

        HeavyPrefixes heavy = new();
        heavy.Add(samples, TimeSpan.Zero);
        return [.. heavy.Listed];
    }
}
