using System.Globalization;

namespace Holdfast.Configuration;

/// <summary>Lets tests lengthen the two deadlines that no setting can: that of Cassandra, and that of HTTP while the store opens.</summary>
internal static class TestDeadline
{
    /// <summary>The longest time that a request may take. Null except in tests, where a paused machine must not fail requests.</summary>
    public static TimeSpan? Value =>
        int.TryParse(
            Environment.GetEnvironmentVariable("HOLDFAST_TEST_DEADLINE_SECONDS"),
            CultureInfo.InvariantCulture,
            out var seconds
        )
            ? TimeSpan.FromSeconds(seconds)
            : null;
}
