using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>A request passes its parts in one direction: the runner knows the commit, and the commit knows the transaction.</summary>
public sealed partial class RequestDirectionTests
{
    private const string Folder = "src/Holdfast.Core/Transactions/";

    /// <summary>These start requests, so they stand above the runner. A request itself carries the state of all parts.</summary>
    private static readonly string[] s_callers =
    [
        "SessionService.cs",
        "SingleRequest",
        "UserRequest.cs",
        "Ending/",
        "Request.cs",
    ];

    [Theory]
    [InlineData("Requests/", "SessionService", "Transaction", "KeySlot", "Committing/", "Running/")]
    [InlineData("Logouts/", "SessionService", "Transaction", "Request.cs", "Requests/", "Committing/", "Running/")]
    [InlineData("", "SessionService", "Committing/", "Running/")]
    [InlineData("Committing/", "SessionService", "Running/")]
    [InlineData("Running/", "SessionService")]
    public void A_part_names_no_type_of_the_parts_above_it(string part, params string[] above)
    {
        var forbidden = above
            .SelectMany(FilesOf)
            .SelectMany(file => TypeName().Matches(CodeOf(file)))
            .Select(type => type.Groups[1].Value)
            .ToHashSet();
        var files = FilesOf(part).Except(above.Concat(s_callers).SelectMany(FilesOf)).ToList();

        Assert.NotEmpty(forbidden);
        Assert.NotEmpty(files);
        Assert.All(files, file => Assert.Empty(Word().Matches(CodeOf(file)).Select(word => word.Value).Intersect(forbidden)));
    }

    [Theory]
    [InlineData("Committing/CommitPlan.cs")]
    [InlineData("Committing/GuardPlan.cs")]
    [InlineData("Logouts/TombstoneGuard.cs")]
    [InlineData("Logouts/LogoutRule.cs")]
    public void The_plan_of_a_commit_does_no_IO_and_reads_no_clock(string file) =>
        Assert.DoesNotMatch(@"\bawait\b|Async\b|\bCalls\b|\bTime\b|(?i:store)\.(NowMs|State)|\bRequest\b", CodeOf(Folder + file));

    private static IEnumerable<string> FilesOf(string start) =>
        SourceTree.Files(Folder, "*.cs").Where(file => file.StartsWith(Folder + start, StringComparison.Ordinal));

    /// <summary>A comment may mention anything.</summary>
    private static string CodeOf(string file) => Regex.Replace(SourceTree.Read(file), "//.*", "");

    [GeneratedRegex(@"^(?:internal|public) [a-z ]*(?:class|struct|record|enum|interface) ([A-Z]\w*)", RegexOptions.Multiline)]
    private static partial Regex TypeName();

    [GeneratedRegex(@"(?<!\.)\b[A-Z]\w*")]
    private static partial Regex Word();
}
