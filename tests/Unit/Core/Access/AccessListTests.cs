using System.Text;
using Holdfast.Access;
using Xunit;

namespace Holdfast.Tests.Access;

public sealed class AccessListTests
{
    private static readonly string s_hash = new('a', 64);

    [Fact]
    public void A_token_has_the_rights_and_prefixes_of_its_line()
    {
        List<(int, string)> errors = [];
        var list = AccessList.Parse(
            [
                "# callers", "", AccessList.Format("wiki", "one"u8, "read,write", ["enwiki:", "dewiki:"]),
                $"  old\t{AccessList.Format("x", "two"u8, "delete", [])[2..]}  ", "health cert:monitor.example.org read *",
            ],
            errors);

        Assert.Empty(errors);
        Assert.Equal(3, list.Count);
        var wiki = list.Find(AccessList.CredentialOf("one"u8))!;
        Assert.Equal("wiki", wiki.Name);
        Assert.Equal(Rights.None, wiki.FindMissing(Rights.Read | Rights.Write, "enwiki:a"u8));
        Assert.Equal(Rights.None, wiki.FindMissing(Rights.Read, "dewiki:"u8));
        Assert.Equal(Rights.Delete, wiki.FindMissing(Rights.Read | Rights.Delete, "enwiki:a"u8));
        Assert.All((string[])["", "enwiki", "ENWIKI:a", "frwiki:a", " enwiki:a"], key => Assert.Equal(Rights.Read, wiki.FindMissing(Rights.Read, Encoding.UTF8.GetBytes(key))));
        Assert.Equal(Rights.None, list.Find(AccessList.CredentialOf("two"u8))!.FindMissing(Rights.Delete, "any"u8));
        Assert.Equal("health", list.Find("cert:monitor.example.org")!.Name);
        Assert.All((string[])["", "MONITOR.example.org", "example.org"], name => Assert.Null(list.Find($"cert:{name}")));
    }

    [Fact]
    public void A_guess_finds_nobody_even_with_the_start_of_the_right_hash()
    {
        var list = AccessList.Parse([AccessList.Format("wiki", "one"u8, "read", [])], []);
        var credential = AccessList.CredentialOf("one"u8);

        Assert.NotNull(list.Find(credential));
        Assert.Null(list.Find(credential[..^1] + (credential[^1] == '0' ? '1' : '0')));
        Assert.Null(list.Find(credential[..^1]));
    }

    [Theory]
    [InlineData("wiki", "found 1 words")]
    [InlineData("wiki sha256:HASH read", "found 3 words")]
    [InlineData("wiki sha256:HASH read a: b:", "found 5 words")]
    [InlineData("wi:ki sha256:HASH read *", "the name")]
    [InlineData("wiki SECRET read *", "the credential")]
    [InlineData("wiki sha256:SECRET read *", "the credential")]
    [InlineData("wiki sha256:HASHa read *", "the credential")]
    [InlineData("wiki cert: read *", "the credential")]
    [InlineData("wiki sha256:HASH all *", "the rights")]
    [InlineData("wiki sha256:HASH read,,write *", "the rights")]
    [InlineData("wiki sha256:HASH READ *", "the rights")]
    [InlineData("wiki sha256:HASH 7 *", "the rights")]
    [InlineData("wiki sha256:HASH read enwiki:*", "the key prefixes")]
    [InlineData("wiki sha256:HASH read enwiki:,", "the key prefixes")]
    [InlineData("wiki sha256:HASH read *,enwiki:", "the key prefixes")]
    public void An_error_has_its_line_and_never_the_credential(string line, string expected)
    {
        List<(int Line, string Message)> errors = [];

        AccessList.Parse(["# first", line.Replace("HASH", s_hash, StringComparison.Ordinal)], errors);

        var (number, message) = Assert.Single(errors);
        Assert.Equal(2, number);
        Assert.Contains(expected, message, StringComparison.Ordinal);
        Assert.DoesNotContain("SECRET", message, StringComparison.Ordinal);
        Assert.DoesNotContain(s_hash, message, StringComparison.Ordinal);
    }

    [Fact]
    public void All_errors_are_reported_together()
    {
        List<(int Line, string Message)> errors = [];

        AccessList.Parse([$"a sha256:{s_hash} read *", $"b sha256:{s_hash.ToUpperInvariant()} write *", "c cert:x read *", "d cert:x write *", "e x x *"], errors);

        Assert.Equal([2, 4, 5, 5], errors.Select(error => error.Line));
    }

    [Fact]
    public void A_blank_file_admits_nobody()
    {
        List<(int Line, string Message)> errors = [];

        var list = AccessList.Parse(["", " "], errors);

        Assert.Equal((0, 0), (errors.Count, list.Count));
        Assert.Contains("no caller", Assert.Single(list.Warnings).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_hostile_file_has_few_errors_and_no_callers()
    {
        using TemporaryFolder folder = new();
        var random = new byte[100_000];
        new Random(1).NextBytes(random);
        File.WriteAllBytes(folder.Combine("random"), random);
        foreach (var path in (string[])[
            folder.Write("many", string.Concat(Enumerable.Repeat("x\n", 1_000_000))), folder.Write("long", new string('x', 3_000_000)),
            folder.Write("large", new string('\n', 5_000_000)), folder.Write("nul", "a\0 b\0 c\0 d\0"), folder.Combine("random"), folder.Combine("absent"), folder.Path, "/dev/zero"])
        {
            Assert.Null(AccessFile.Read(path, out var errors));
            Assert.InRange(errors.Count, 1, 110);
            Assert.All(errors, error => Assert.InRange(error.Length, path.Length, path.Length + 300));
        }
    }
    [Fact]
    public void A_file_may_start_with_the_byte_order_mark_of_a_Windows_editor()
    {
        using TemporaryFolder folder = new();
        string path = folder.Combine("access");
        File.WriteAllText(path, AccessList.Format("wiki", "one"u8, "read", []) + "\r\n", Encoding.UTF8);

        Assert.NotNull(AccessFile.Read(path, out _)?.Find(AccessList.CredentialOf("one"u8)));
    }
}
