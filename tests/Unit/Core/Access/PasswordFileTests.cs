using System.Text;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Tests.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Access;

/// <summary>The lines of <c>redis.password_file</c>.</summary>
public sealed class PasswordFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("one", "one", "one\n")]
    [InlineData("one\r\n\r\n", "one", "one\r")]
    [InlineData(" one \n", " one ", "one")]
    [InlineData("####\n## prod\none", "one", "####|## prod")]
    [InlineData("Ab3dAb3dAb3dAb3dAb3dAb3dAb3dAb3dAb3dAb3dAb3dAb3dAb3dAb3dAb3dAb3d\nQw==\nnext", "next", "Qw==")]
    [InlineData("one\rtwo", "one\rtwo", "one")]
    [InlineData("\none", "one", "\n|\none")]
    [InlineData("one\r\ntwö\r\n", "one|twö", "one\r")]
    [InlineData("one\n\n \n#two\n", "one|#two", " ")]
    [InlineData("one\ntwo\nnext\n", "one|two|next", "one\ntwo|two\nnext|one\ntwo\nnext")]
    [InlineData("# a\n# b\none\n#\n", "one", "# a|# b|# a\n# b|#")]
    public void Each_line_is_a_password(string text, string right, string wrong)
    {
        foreach (
            var encoding in (Encoding[])[new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode]
        )
        {
            File.WriteAllText(_folder.Combine("password"), text, encoding);
            var access = AccessControl.Create(
                ConfigurationLoader.LoadPasswordFile(_folder.Combine("password")).Options.Access,
                _time
            )!;

            Assert.All(right.Split('|'), password => Assert.True(access.Accepts(HashOf(password), null)));
            Assert.All(wrong.Split('|').Append(""), password => Assert.False(access.Accepts(HashOf(password), null)));
        }
    }

    [Fact]
    public void Removing_the_last_password_does_not_make_a_comment_one()
    {
        var access = AccessControl.Create(Load("# site\nold").Options.Access, _time)!;
        var next = Load("# site\n");

        Assert.NotNull(AccessControl.ReloadPassword(access, next.Options.Access, next.Errors, NullLogger.Instance));
        Assert.Equal((true, false), (access.Accepts(HashOf("old"), null), access.Accepts(HashOf("# site"), null)));
    }

    [Theory]
    [InlineData(" \n")]
    [InlineData("# one")]
    [InlineData("# a\n# b\n")]
    public void A_file_without_a_password_is_refused(string text) =>
        Assert.Contains("has only comments", Assert.Single(Load(text).Errors), StringComparison.Ordinal);

    [Fact]
    public void The_path_of_a_file_as_the_password_gets_a_warning()
    {
        var path = _folder.Write("MARKER", "one");

        var warning = Assert.Single(Reading.Load($"redis: {{listen_port: 6379, password: '{path}'}}").Warnings);

        Assert.EndsWith("set redis.password_file", warning, StringComparison.Ordinal);
        Assert.DoesNotContain("MARKER", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_password_in_the_configuration_has_no_lines()
    {
        var access = AccessControl.Create(Reading.Options("redis.password: \"one\\ntwo\"").Access, _time)!;

        Assert.True(access.Accepts(HashOf("one\ntwo"), null));
        Assert.False(access.Accepts(HashOf("one"), null));
    }

    [Fact]
    public void The_limit_of_a_password_holds_for_each_line()
    {
        var longest = new string('p', 1024);

        Assert.Empty(Load($"{longest}\n{longest}").Errors);
        Assert.Matches("1 to 1024 bytes.*line 2", Assert.Single(Load($"one\n{longest}p").Errors));
        Assert.Single(Load("\n\n").Errors);
        Assert.Single(Load(new string('\n', 2000) + "one").Errors);
    }

    [Theory]
    [InlineData("MARKER-one\nMARKER-two\n", "^$")]
    [InlineData("MARKER-one\nMARKER-two \n", "line 2 ends with a space")]
    [InlineData("MARKER-one\n#MARKER-two", "line 2 looks like a comment")]
    [InlineData("MARKER-one\nAb3dQQ==", "line 2 is easy to guess")]
    [InlineData("MARKER-one\nQQ==", "line 2 is easy to guess")]
    [InlineData("MARKER-one\rMARKER-two", "line 1 has an invisible")]
    public void A_doubtful_line_is_named_and_not_shown(string text, string warning)
    {
        var warnings = string.Concat(Load(text).Warnings);

        Assert.Matches(warning, warnings);
        Assert.DoesNotContain("MARKER", warnings, StringComparison.Ordinal);
    }

    [Fact]
    public void The_usage_follows_a_password_to_its_new_line()
    {
        Passwords passwords = new("old\nnew", isFile: true, _time);
        string?[] connections =
        [
            passwords.LogIn(HashOf("old"), default),
            passwords.LogIn(HashOf("new"), new(null, null, "web")),
            null,
        ];

        passwords.Change("new\nnext\nnext", isFile: true);

        Assert.Equal(
            [
                new("password line 1", 1, _time.GetUtcNow(), "web"),
                new("password line 2 = password line 3", 0, null, null),
                new("removed passwords", 1, null, null),
            ],
            passwords.ReadUsage(connections)
        );
    }

    private static string HashOf(string password) => AccessList.CredentialOf(Encoding.UTF8.GetBytes(password));

    private LoadedConfiguration Load(string text) => ConfigurationLoader.LoadPasswordFile(_folder.Write("password", text));
}
