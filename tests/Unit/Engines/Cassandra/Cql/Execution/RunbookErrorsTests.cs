using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Execution;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Execution;

/// <summary>docs/internals/design/cassandra.md lists Cassandra's errors. The client must handle each error as listed.</summary>
public sealed class RunbookErrorsTests
{
    /// <summary>A code that the specifications do not have.</summary>
    private const string UnknownError = "UnknownError";

    public static TheoryData<string> Errors => [.. Enum.GetNames<ErrorCode>(), UnknownError];

    [Theory]
    [MemberData(nameof(Errors))]
    public void An_error_s_row_says_whether_another_coordinator_is_asked(string name)
    {
        string[] row = Assert.Single(Rows(), cells => cells[1].Split(',', StringSplitOptions.TrimEntries).Contains(name));
        ErrorCode code = name == UnknownError ? (ErrorCode)0x4242 : Enum.Parse<ErrorCode>(name);
        if (code == ErrorCode.Unprepared)
        {
            Assert.Contains("prepares it again", row[3], StringComparison.Ordinal); // before the table is asked
            return;
        }

        AttemptOutcome result = ErrorTable.Read(new ErrorResponse(code, "no"));
        Assert.Matches(
            !RetryPolicy.Retryable.Contains(result) ? "^no retry$" : result.IsUnsent() ? "^another.*at once" : "^another|^the same write again", row[3]);
    }

    private static IEnumerable<string[]> Rows() => File.ReadLines(RepositoryRoot.Combine("docs", "internals", "design", "cassandra.md"))
        .SkipWhile(line => line != "## What each of Cassandra's errors means here").Skip(1)
        .TakeWhile(line => !line.StartsWith("## ", StringComparison.Ordinal))
        .Where(line => line.StartsWith('|'))
        .Select(line => line.Split('|').Select(cell => cell.Trim()).ToArray());
}
