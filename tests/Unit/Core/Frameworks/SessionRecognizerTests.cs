using System.Text;
using Holdfast.Frameworks;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Tests.Frameworks;

public sealed class SessionRecognizerTests
{
    private const string Id = "k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa";
    private const string Md5 = "5c785c036466adea360111aa28563bfd";
    private const string Uuid = "0b9c6f1e-5a3d-4c7b-9e21-7d4f8a6b3c10";
    private const string OfExpress = """{"cookie":{"originalMaxAge":null,"path":"/"},"passport":{"user":17}}""";

    public static TheoryData<int, string> Samples => [.. Sample.All.Select(sample => (sample.Line, sample.Program))];

    [Theory]
    [MemberData(nameof(Samples))]
    public void What_a_real_program_stores_is_recognized_under_any_prefix_and_in_any_database(int line, string program)
    {
        var sample = Sample.At(line);

        var session = Recognize(sample.Key, sample.View);
        var elsewhere = Recognize($"shop:{sample.Key}", sample.View, database: 7);

        Assert.Equal((program, sample.Framework, sample.User), (program, session?.Framework.Name, session?.ReadUser()));
        Assert.Equal(sample.Encoded is "" ? null : sample.Framework, elsewhere?.Framework.Name);
    }

    [Theory]
    [InlineData("myapp:" + Id, OfExpress, "express")]
    [InlineData(Uuid, OfExpress, "express")]
    [InlineData("sess:" + Id, "encrypted", "express")]
    [InlineData("sess:" + Id, "user|i:17;", "php")]
    [InlineData("PHPREDIS_SESSION:" + Id, "\0\0\0\u0002igbinary", "php")]
    [InlineData("myapp:user17", OfExpress, null)]
    [InlineData("myapp:telegram-123456789012", OfExpress, null)]
    [InlineData("myapp:" + Id, """{"job":""" + OfExpress + "}", null)]
    [InlineData("myapp:" + Id, "[" + OfExpress + "]", null)]
    [InlineData("myapp:" + Id, """{"text":"cookie originalMaxAge"}""", null)]
    [InlineData("myapp:" + Id, """{"cookie":{"path":, "originalMaxAge"}}""", null)]
    [InlineData("myapp:" + Id, "s:11:\"user|i:17;\";", null)]
    [InlineData("myapp:" + Id, "red|green;", null)]
    [InlineData("index:" + Uuid, """{"sessionToken":"1b9c6f1e-5a3d-4c7b-9e21-7d4f8a6b3c11","userId":"1"}""", null)]
    [InlineData("oauth2::" + Md5 + Md5, """{"token":"a"}""", null)]
    [InlineData("sf_sync-" + Uuid, "cached", null)]
    [InlineData("cache:" + Md5, """{"_permanent":true,"_fresh":true}""", null)]
    [InlineData("sess:" + Id, "a:1:{s:4:\"user\";i:17;}", null)]
    [InlineData("koa:sess:" + Id, """{"user":"ada"}""", null)]
    [InlineData("sess:" + Id, "17", null)]
    [InlineData("sess:" + Md5, "cached", null)]
    [InlineData("PHPREDIS_SESSION:" + Id + "_LOCK", "host|17", null)]
    public void Only_an_unmistakable_key_or_a_random_id_with_marks_is_certain(string key, string value, string? framework) =>
        Assert.Equal(framework, Recognize(key, Text(value))?.Framework.Name);

    [Theory]
    [InlineData("express,prefix=shop:", "shop:" + Id, "encrypted", true)]
    [InlineData("express,prefix=", Id, "encrypted", true)]
    [InlineData("express,prefix=shop:,database=1", "shop:" + Id, "encrypted", false)]
    [InlineData("express,prefix=shop:", "blog:" + Id, "encrypted", false)]
    [InlineData("express,prefix=shop:", "shop:" + Id, """{"cached":true}""", false)]
    [InlineData("express,prefix=myapp:", "myapp:failed_logins_for_user_17", "1", false)]
    [InlineData("express,prefix=myapp:", "myapp:" + Id, "1", false)]
    [InlineData("express,prefix=myapp:", "myapp:cached_homepage_for_user_17", "<html>", false)]
    [InlineData("express,prefix=better-auth:", "better-auth:active-sessions-" + Id, """[{"token":"a"}]""", false)]
    [InlineData("spring,prefix=shop:", "shop:" + Uuid, "cached", false)]
    public void A_named_framework_adds_only_values_that_cannot_be_read(string setting, string key, string value, bool isSession)
    {
        Assert.Null(NamedFramework.Parse(setting.Split(','), out var named));
        SessionRecognizer recognizer = new(FrameworkTable.Recognized, named, listed: []);

        Assert.Equal(isSession, recognizer.Recognize(KeyOf(key), Text(value)) is not null);
    }

    [Theory]
    [InlineData("login:", "login:17", "ada", true)]
    [InlineData("login:", "login:17", "3", false)]
    [InlineData("login:", "login:17:lock", "token", false)]
    [InlineData("login:", "login:all", """["a","b"]""", false)]
    [InlineData("login:", "login:all", "a:1:{i:0;s:1:\"a\";}", false)]
    [InlineData("", Id, "ada", true)]
    [InlineData("", "homepage", "ada", false)]
    public void A_listed_prefix_takes_all_but_counters_locks_and_lists(string prefix, string key, string value, bool isSession)
    {
        SessionRecognizer recognizer = new(FrameworkTable.Recognized, named: [], [prefix]);

        Assert.Equal(isSession, recognizer.Recognize(KeyOf(key), Text(value)) is not null);
    }

    [Theory]
    [InlineData("sf_s", true)]
    [InlineData("PHPREDIS_SESSION:", false)]
    [InlineData("shop:", false)]
    public void Only_under_its_own_keys_is_Symfony_sure_to_draw_a_new_id(string prefix, bool drawsNewId)
    {
        var session = Recognize(prefix + Id, SampleValues.Of("symfony"))!.Value;

        Assert.Equal(("symfony", drawsNewId), (session.Framework.Name, session.Reuse == IdReuse.Never));
        Assert.True(session.AllowsFinalLogout);
    }

    [Theory]
    [InlineData(IdForm.Base64Url, 32)]
    [InlineData(IdForm.Base64Url, 43)]
    [InlineData(IdForm.Hex, 16)]
    [InlineData(IdForm.Hex, 32)]
    [InlineData(IdForm.Digits + "abcdefghijklmnopqrstuv", 26)]
    [InlineData(IdForm.Digits + IdForm.Small + IdForm.Capitals, 32)]
    public void No_id_that_a_framework_draws_is_missed(string alphabet, int length)
    {
        Random random = new(1);

        var ids = Enumerable.Range(0, 100_000).Select(_ => random.GetString(alphabet, length));

        Assert.DoesNotContain(ids, id => !KeyNames.EndsInRandomId(Encoding.ASCII.GetBytes($"shop:{id}")));
    }

    [Fact]
    public void A_damaged_value_never_throws_and_takes_memory_in_proportion()
    {
        Random random = new(TestRun.Seed);
        for (var round = 0; round < TestRun.Count(20_000, 300_000, 3_000_000); round++)
        {
            var sample = Sample.All[random.Next(Sample.All.Count)];
            var parts = sample.Parts.ConvertAll(part => random.Next(3) == 0 || !sample.IsHash ? Damage(part, random) : part);
            var (view, before) = (sample.ViewOf(parts), GC.GetAllocatedBytesForCurrentThread());

            _ = Recognize(random.Next(2) == 0 ? sample.Key : $"shop:{Id}", view)?.ReadUser();

            Assert.InRange(
                GC.GetAllocatedBytesForCurrentThread() - before,
                0,
                (2 << 20) + (2048L * parts.Sum(part => part.Length))
            );
        }
    }

    private static byte[] Damage(byte[] value, Random random)
    {
        List<byte> bytes = [.. value];
        for (var edits = random.Next(1, 4); edits > 0 && bytes.Count > 0; edits--)
        {
            var at = random.Next(bytes.Count);
            var length = random.Next(Math.Min(bytes.Count - at, 40) + 1);
            switch (random.Next(3))
            {
                case 0:
                    bytes[at] = (byte)random.Next(256);
                    break;
                case 1:
                    bytes.RemoveRange(at, length);
                    break;
                default:
                    bytes.InsertRange(random.Next(bytes.Count), bytes[at..(at + length)]);
                    break;
            }
        }

        return [.. bytes];
    }

    private static ValueView Text(string value) => ValueView.Of(Encoding.UTF8.GetBytes(value).AsMemory());

    private static SessionKey KeyOf(string name, int database = 0) => Databases.KeyOf(database, Encoding.UTF8.GetBytes(name));

    private static RecognizedSession? Recognize(string key, ValueView value, int database = 0) =>
        SessionRecognizer.Default.Recognize(KeyOf(key, database), value);
}
