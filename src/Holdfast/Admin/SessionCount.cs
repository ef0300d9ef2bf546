using Holdfast.Health;
using static System.FormattableString;

namespace Holdfast.Admin;

/// <summary>How many sessions the storage has, or why that is not known. Then there are no numbers, rather than zeros.</summary>
/// <param name="Summary">The numbers or the problem, for a person.</param>
internal sealed record SessionCount(string Summary)
{
    public long? Count { get; init; }

    /// <summary>The size of the live entries as they are stored.</summary>
    public long? Bytes { get; init; }

    public bool? IsEstimate { get; init; }

    /// <summary>Those that are not empty.</summary>
    public IReadOnlyList<DatabaseCount>? Databases { get; init; }

    /// <summary>Why there are no numbers; null if there are.</summary>
    public string? Problem { get; init; }

    public static SessionCount Unknown(string problem) => new($"Not counted: {problem}") { Problem = problem };

    public static SessionCount Of(IReadOnlyList<DatabaseCount> databases)
    {
        var count = databases.Sum(database => database.Count);
        var bytes = databases.Sum(database => database.Bytes);
        var isEstimate = databases.Any(database => database.IsEstimate);
        return new(Describe(count, bytes, isEstimate))
        {
            Count = count,
            Bytes = bytes,
            IsEstimate = isEstimate,
            Databases = databases,
        };
    }

    public static string Describe(long count, long bytes, bool isEstimate)
    {
        var sessions = count == 1 ? "1 session" : Invariant($"{count:N0} sessions");
        var figures = count > 0 && bytes == 0 ? $"{sessions} in the other store" : $"{sessions} in {ShortSize.Format(bytes)}";
        return isEstimate ? $"about {figures} (an estimate)" : figures;
    }
}

/// <summary>The live entries of one database.</summary>
internal sealed record DatabaseCount(int Database, long Count, long Bytes, bool IsEstimate);
