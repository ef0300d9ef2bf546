using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>Links between the pages, and from a page to a file. Addresses on the web are not fetched.</summary>
public sealed partial class LinkTests
{
    [Fact]
    public void Each_link_leads_to_a_file_and_a_heading_that_exist()
    {
        var links = SourceTree
            .Files("", "*.md")
            .SelectMany(page => Links(SourceTree.Read(page)), (page, link) => (page, link))
            .ToList();

        Assert.NotEmpty(links);
        string[] broken = [.. links.Where(one => !Exists(one.page, one.link)).Select(one => $"{one.page}: {one.link}")];
        Assert.True(broken.Length == 0, string.Join('\n', broken));
    }

    [Theory]
    [InlineData("src", "*.cs")]
    [InlineData("ops", "*")]
    public void Each_page_that_the_product_names_exists(string folder, string pattern)
    {
        var links = SourceTree.Files(folder, pattern).SelectMany(file => PathOfPage().Matches(SourceTree.Read(file))).ToList();

        Assert.NotEmpty(links);
        Assert.All(links, link => Assert.True(Exists("README.md", link.Value), link.Value));
    }

    [Theory]
    [InlineData("../../CONTRIBUTING.md#add-an-engine", true)]
    [InlineData("#while-the-storage-is-away", true)]
    [InlineData("../internals/design", true)]
    [InlineData("../../CONTRIBUTING.md#add-a-motor", false)]
    [InlineData("#add-an-engine", false)]
    [InlineData("CONTRIBUTING.md", false)]
    public void A_link_starts_at_its_page(string link, bool exists) =>
        Assert.Equal(exists, Exists("docs/connect/redis.md", link));

    [Fact]
    public void Code_has_no_links_and_no_headings()
    {
        const string Page =
            "# Kask's `ok-to-stop`, again\n[a\nb](one.md) `[c](no)` [`d`](#two) [e](https://example.org)\n```sh\n# [f](no)\n```\n";

        Assert.Equal(["one.md", "#two"], Links(Page));
        Assert.Equal(["kasks-ok-to-stop-again"], Anchors(Page));
    }

    [Fact]
    public void An_anchor_can_be_written_in_HTML_but_not_in_code()
    {
        const string Page = "# One\n| <a id=\"two\"></a>Two | `<a id=\"no\"></a>` |\n```html\n<a id=\"no\"></a>\n```\n";

        Assert.Equal(["one", "two"], Anchors(Page));
    }

    private static IEnumerable<string> Links(string page) =>
        Link().Matches(CodeSpan().Replace(CodeBlock().Replace(page, ""), "")).Select(link => link.Groups[1].Value);

    /// <summary>Those that GitHub makes from the headings, and then those that are written in HTML.</summary>
    private static IEnumerable<string> Anchors(string page)
    {
        string text = CodeBlock().Replace(page, "");
        return Heading()
            .Matches(text)
            .Select(heading => Punctuation().Replace(heading.Groups[1].Value, "").Replace(' ', '-').ToLowerInvariant())
            .Concat(HtmlAnchor().Matches(CodeSpan().Replace(text, "")).Select(anchor => anchor.Groups[1].Value));
    }

    private static bool Exists(string page, string link)
    {
        string[] parts = link.Split('#', 2);
        string target = RepositoryRoot.Combine(parts[0].Length == 0 ? page : Path.Join(Path.GetDirectoryName(page), parts[0]));
        if (parts.Length == 1)
        {
            return Path.Exists(target);
        }

        return File.Exists(target) && Anchors(File.ReadAllText(target)).Contains(parts[1]);
    }

    [GeneratedRegex(@"^ *```.*?^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"`[^`]*`")]
    private static partial Regex CodeSpan();

    [GeneratedRegex(@"\]\((?!\w+:)([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"<a id=""([\w-]+)"">")]
    private static partial Regex HtmlAnchor();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();

    [GeneratedRegex(@"\bdocs/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex PathOfPage();
}
