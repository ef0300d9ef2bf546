using System.Text;
using Holdfast.Access;
using Xunit;

namespace Holdfast.Tests.Access;

public sealed class AccessFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("read \"a:\"", "a:")]
    [InlineData("read 'a:','b:'", "a:|b:")]
    [InlineData("read \"a:,b:\"", "a:|b:")]
    [InlineData("read “a:”", "a:")]
    [InlineData("read \"*\"", "")]
    [InlineData("read, write \"a:\", b:", "a:|b:")]
    [InlineData("read a: # b:, and more", "a:")]
    [InlineData("read a#b,c\"d", "a#b|c\"d")]
    public void Quotes_and_comments_are_no_part_of_a_prefix(string end, string prefixes)
    {
        var list = AccessFile.Read(_folder.Write("access", $"wiki cert:x {end}"), out var errors);

        Assert.Empty(errors);
        Assert.Empty(list!.Warnings);
        Assert.Equal(prefixes.Split('|'), list.Find("cert:x")!.Prefixes.Select(Encoding.UTF8.GetString));
    }

    [Theory]
    [InlineData("\"a:")]
    [InlineData("#a")]
    public void A_doubtful_prefix_is_literal_and_gets_a_warning(string prefix)
    {
        var list = AccessFile.Read(_folder.Write("access", $"wiki cert:x read {prefix}"), out _)!;

        Assert.Equal([prefix], list.Find("cert:x")!.Prefixes.Select(Encoding.UTF8.GetString));
        Assert.Equal(1, Assert.Single(list.Warnings).Line);
    }

    [Theory]
    [InlineData("\"\"")]
    [InlineData("a:,''")]
    [InlineData("a:, # b:")]
    [InlineData("# no prefix")]
    public void A_missing_prefix_never_means_all_keys(string prefixes) =>
        Assert.Null(AccessFile.Read(_folder.Write("access", $"wiki cert:x read {prefixes}"), out _));

    [Theory]
    [InlineData("utf-8", "old cert:old read *")]
    [InlineData("utf-8", "# callers\rold cert:old read *\r")]
    [InlineData("utf-16", "old cert:old read *\r\n")]
    public void A_line_is_added_as_the_file_is_written(string encoding, string text)
    {
        var path = _folder.Combine("access");
        File.WriteAllText(path, text, Encoding.GetEncoding(encoding));

        Assert.Empty(AccessFile.Add(path, "new cert:new read *"));
        Assert.Equal(2, AccessFile.Read(path, out _)!.Count);
    }

    [Fact]
    public void A_file_with_errors_is_not_changed()
    {
        var path = _folder.Write("holdfast.yaml", "listen_port: 1\n");

        Assert.StartsWith($"{path}:1: ", Assert.Single(AccessFile.Add(path, "new cert:new read *")), StringComparison.Ordinal);
        Assert.Equal("listen_port: 1\n", File.ReadAllText(path));
    }
}
